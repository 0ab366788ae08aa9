spec:
  replicas: 3 # kpt-set: ${r}
  a: 1
