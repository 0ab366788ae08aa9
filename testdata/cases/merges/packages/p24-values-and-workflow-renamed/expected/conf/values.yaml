# size
replicas: 5
image:
  name: shop/web
  tag: '1.5'
port: 80
