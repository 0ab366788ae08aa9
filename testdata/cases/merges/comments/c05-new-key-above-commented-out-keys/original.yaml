spec:
  a: 1
