apiVersion: v1
kind: ConfigMap
metadata:
  name: a
data:
  c.yaml: |
    a: 1
    b: 2
    c: 3
