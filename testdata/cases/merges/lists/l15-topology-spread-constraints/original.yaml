apiVersion: v1
kind: Pod
metadata:
  name: p
spec:
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: zone
      whenUnsatisfiable: DoNotSchedule
