a: 1
b: 2
s: |
  x
  y
