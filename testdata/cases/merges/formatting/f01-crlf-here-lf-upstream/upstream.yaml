a: 1
l:
  - x
  - y
b: |
  one
  two
