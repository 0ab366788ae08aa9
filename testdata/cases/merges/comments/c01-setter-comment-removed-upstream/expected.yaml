spec:
  replicas: 5
  a: 1
