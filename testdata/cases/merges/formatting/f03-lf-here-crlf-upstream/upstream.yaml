a: 1
b: 3
s: |
  x
  y
  z
