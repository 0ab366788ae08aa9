a:
- x
b:
  - y
d: 1
