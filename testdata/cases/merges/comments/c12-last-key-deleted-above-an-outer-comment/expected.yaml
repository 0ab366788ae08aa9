spec:
  a: 5
# status follows
status: x
