apiVersion: v1
kind: ConfigMap
metadata:
  name: a
data:
  x: "1"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: c
data:
  x: "2"
