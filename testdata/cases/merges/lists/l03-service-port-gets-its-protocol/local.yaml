apiVersion: v1
kind: Service
metadata:
  name: s
spec:
  ports:
    - port: 80
      targetPort: 8080
      nodePort: 30080
    - port: 443
      targetPort: 8443
