spec:
  a: 1
# status follows
status: x
