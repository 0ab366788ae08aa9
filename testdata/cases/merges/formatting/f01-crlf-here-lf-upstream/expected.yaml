a: 2
l:
  - x
  - y
b: |
  one
  two
