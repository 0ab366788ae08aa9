l:
  - a
  - x
  - b
