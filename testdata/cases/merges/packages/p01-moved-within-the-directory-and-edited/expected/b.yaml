apiVersion: v1
kind: ConfigMap
metadata:
  name: a
data:
  x: "5"
  y: "2"
