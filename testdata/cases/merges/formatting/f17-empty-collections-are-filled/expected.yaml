a:
  x: 1
l:
  - one
b: 2
