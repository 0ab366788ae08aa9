data:
  s: |
    a
    b-up
    c
    d
