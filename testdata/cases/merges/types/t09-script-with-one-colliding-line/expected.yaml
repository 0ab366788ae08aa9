data:
  s: |
    z
    a
    b-up
    c
    d
