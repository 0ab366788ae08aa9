l:
  # one
  - a
  # two
  - b
  # three, ours
  - c
