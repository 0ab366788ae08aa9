apiVersion: v1
kind: Service
metadata:
  name: s
spec:
  ports:
    - name: http
      port: 81
      targetPort: 8080
      nodePort: 30080
