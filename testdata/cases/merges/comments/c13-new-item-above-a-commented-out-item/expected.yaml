l:
  - a
  - b
  - c
  # - x
k: 1
