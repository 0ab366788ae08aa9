apiVersion: v1
kind: ConfigMap
metadata:
  name: a
data:
  x: "2"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: b
data:
  x: "2"
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: c
data:
  x: "1"
