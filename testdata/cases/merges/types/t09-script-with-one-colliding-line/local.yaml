data:
  s: |
    z
    a
    b-lo
    c
