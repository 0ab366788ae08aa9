# file header
---
# doc a
apiVersion: v1
kind: ConfigMap
metadata:
  name: a
data:
  x: "1"
---
# doc b
apiVersion: v1
kind: ConfigMap
metadata:
  name: b
data:
  x: "1"
  y: "1"
