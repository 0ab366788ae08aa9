a: null
b: ~
c:
d: 1
e: 1
