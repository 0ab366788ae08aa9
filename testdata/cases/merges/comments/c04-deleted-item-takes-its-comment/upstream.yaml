l:
  # one
  - a
  # three
  - c
