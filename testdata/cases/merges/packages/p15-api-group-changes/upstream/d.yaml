apiVersion: apps/v1
kind: Deployment
metadata:
  name: d
spec:
  replicas: 1
