apiVersion: v1
kind: ConfigMap
metadata:
  name: team-a
data:
  x: "1"
  y: "1"
  z: "1"
