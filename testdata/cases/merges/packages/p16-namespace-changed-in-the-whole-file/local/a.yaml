apiVersion: v1
kind: ConfigMap
metadata:
  name: a
  namespace: m
data:
  x: "1"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: b
  namespace: m
data:
  x: "1"
