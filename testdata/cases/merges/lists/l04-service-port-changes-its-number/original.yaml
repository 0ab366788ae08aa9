apiVersion: v1
kind: Service
metadata:
  name: s
spec:
  ports:
    - name: http
      port: 80
      targetPort: 8080
