a: 1
l:
  - x
