apiVersion: v1
kind: Service
metadata:
  name: s
spec:
  ports:
    - port: 80
      protocol: TCP
      targetPort: 8081
    - port: 443
      targetPort: 8443
      name: https
