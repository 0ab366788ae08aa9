apiVersion: v1
kind: ConfigMap
metadata:
  name: b
data:
  y: "1"
