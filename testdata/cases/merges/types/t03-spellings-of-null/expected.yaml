a: null
b: ~
c:
d: 2
e: 1
