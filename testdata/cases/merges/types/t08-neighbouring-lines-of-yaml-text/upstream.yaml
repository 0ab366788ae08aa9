apiVersion: v1
kind: ConfigMap
metadata:
  name: a
data:
  c.yaml: |
    a: 2
    b: 2
    c: 3
