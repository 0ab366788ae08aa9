spec:
  a: 1
  b: 2
  # b: 7
  # c: 8
