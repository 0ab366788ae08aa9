l:
  - a
  - b
  # - x
k: 1
