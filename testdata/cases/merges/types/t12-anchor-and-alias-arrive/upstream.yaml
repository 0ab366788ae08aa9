a: 1
c: &c
  x: 1
d: *c
