a: 2
b: 2
s: |
  x
  y
