a: null
b: ~
c:
d: 1
