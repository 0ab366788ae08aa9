apiVersion: v1
kind: ConfigMap
metadata:
  name: a
  namespace: m
data:
  x: "2"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: b
  namespace: m
data:
  x: "3"
