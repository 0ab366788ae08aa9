apiVersion: v1
kind: Pod
metadata:
  name: p
spec:
  tolerations:
    - key: a
      operator: Exists
    - key: b
      operator: Exists
      effect: NoExecute
    - key: c
      operator: Exists
