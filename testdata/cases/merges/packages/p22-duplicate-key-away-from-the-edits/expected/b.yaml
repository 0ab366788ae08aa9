a: 1
a: 2
b: 2
c: 1
d: 2
