apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: n
spec:
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app: web
        - namespaceSelector: {}
      ports:
        - port: 80
