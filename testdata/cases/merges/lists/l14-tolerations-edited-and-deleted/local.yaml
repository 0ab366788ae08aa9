apiVersion: v1
kind: Pod
metadata:
  name: p
spec:
  tolerations:
    - key: b
      operator: Exists
      effect: NoSchedule
    - key: c
      operator: Equal
      value: x
