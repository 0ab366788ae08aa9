apiVersion: v1
kind: ConfigMap
metadata:
  name: a
  namespace: n1
data:
  x: "1"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: b
  namespace: n1
data:
  x: "1"
