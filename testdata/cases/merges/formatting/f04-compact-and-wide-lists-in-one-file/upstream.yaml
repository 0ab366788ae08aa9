a:
- x
- x2
b:
  - y
  - y2
c:
- z
