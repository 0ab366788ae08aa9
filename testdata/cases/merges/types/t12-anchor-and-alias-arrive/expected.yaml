a: 2
c: &c
  x: 1
d: *c
