apiVersion: example.org/v1
kind: Shop
metadata:
  name: shop
size: 3

# how to reach it
ports: [80]
host: a
tier: web
