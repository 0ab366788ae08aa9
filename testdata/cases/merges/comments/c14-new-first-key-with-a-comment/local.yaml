data:
  # first
  b: 3
