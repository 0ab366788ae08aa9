# size
replicas: 1
image:
  name: shop/web
  tag: '1.4'
port: 80
