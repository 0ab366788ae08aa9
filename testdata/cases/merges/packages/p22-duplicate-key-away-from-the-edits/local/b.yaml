a: 1
a: 2
b: 1
c: 1
d: 2
