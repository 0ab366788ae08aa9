# size
replicas: 5
image:
  name: shop/web
  tag: '1.4'
port: 80
