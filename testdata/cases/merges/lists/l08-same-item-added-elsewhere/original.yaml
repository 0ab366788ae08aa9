l:
  - a
  - b
