l:
  # one
  - a
  # two
  - b
  # three
  - c
