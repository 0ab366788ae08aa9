spec:
  a: 2
  # b: 7
  c: 3
