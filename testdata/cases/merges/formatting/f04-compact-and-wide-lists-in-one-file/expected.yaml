a:
- x
- x2
b:
  - y
  - y2
d: 1
c:
- z
