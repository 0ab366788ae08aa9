l:
  - x
  - a
  - b
