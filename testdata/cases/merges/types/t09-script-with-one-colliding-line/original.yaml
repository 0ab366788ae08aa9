data:
  s: |
    a
    b
    c
