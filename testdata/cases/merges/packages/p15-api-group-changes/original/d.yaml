apiVersion: extensions/v1beta1
kind: Deployment
metadata:
  name: d
spec:
  replicas: 1
