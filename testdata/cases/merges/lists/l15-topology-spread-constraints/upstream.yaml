apiVersion: v1
kind: Pod
metadata:
  name: p
spec:
  topologySpreadConstraints:
    - maxSkew: 2
      topologyKey: zone
      whenUnsatisfiable: DoNotSchedule
    - maxSkew: 1
      topologyKey: host
      whenUnsatisfiable: DoNotSchedule
