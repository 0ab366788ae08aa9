data:
  # first
  b: 2
