spec:
  replicas: 5 # kpt-set: ${r}
  a: 1
