v: &v
  x: 2
  y: 1
w: *v
z: 2
