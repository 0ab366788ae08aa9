a: 2
b: 3
s: |
  x
  y
  z
