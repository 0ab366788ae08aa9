v:
  x: 1
  y: 1
w:
  x: 1
  y: 1
z: 2
