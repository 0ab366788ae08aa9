spec:
  a: 5
  b: 2
# status follows
status: x
