a:
b: null
c: ~
d: 2
