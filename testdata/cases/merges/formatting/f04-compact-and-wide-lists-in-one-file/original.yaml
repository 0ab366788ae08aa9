a:
- x
b:
  - y
