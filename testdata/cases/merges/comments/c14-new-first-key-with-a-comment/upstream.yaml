data:
  # zeroth
  a: 1
  # first
  b: 2
