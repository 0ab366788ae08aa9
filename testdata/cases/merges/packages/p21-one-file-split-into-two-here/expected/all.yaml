apiVersion: v1
kind: ConfigMap
metadata:
  name: c
data:
  x: "1"
