apiVersion: v1
kind: ConfigMap
metadata: # kpt-merge: /cm
  name: cm
data:
  step: one
  size: small
---
apiVersion: v1
kind: Secret
metadata: # kpt-merge: /s
  name: s
stringData:
  pw: hunter2-first
