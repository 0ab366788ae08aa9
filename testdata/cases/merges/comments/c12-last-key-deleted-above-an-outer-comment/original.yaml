spec:
  a: 1
  b: 2
# status follows
status: x
