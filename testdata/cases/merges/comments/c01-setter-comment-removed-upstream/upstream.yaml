spec:
  replicas: 3
  a: 1
