l:
  - a
  - b
  - c
k: 1
