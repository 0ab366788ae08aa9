apiVersion: apps/v1
kind: Deployment
metadata:
  name: web # the shop's front
  namespace: shop
  labels:
    app: web
spec:
  replicas: 2
  selector:
    matchLabels:
      app: web
  template:
    metadata:
      labels:
        app: web
    spec:
      containers:
        - name: web
          image: shop/web:1.0
          args: ["--port=80", "--log=info"]
          env:
            - name: MODE
              value: prod
            - name: REGION
              value: eu
          ports:
            - containerPort: 80
              name: http
<<<<<<< ours
=======
        - name: proxy
          image: shop/gateway:1.1
>>>>>>> theirs
