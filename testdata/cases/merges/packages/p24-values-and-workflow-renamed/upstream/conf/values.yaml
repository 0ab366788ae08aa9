# size
replicas: 1
image:
  name: shop/web
  tag: '1.5'
port: 80
