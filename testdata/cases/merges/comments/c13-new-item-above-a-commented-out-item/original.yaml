l:
  - a
  - b
k: 1
