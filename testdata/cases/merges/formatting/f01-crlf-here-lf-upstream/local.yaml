a: 2
l:
  - x
