l:
  # one
  - a
  # three, ours
  - c
