apiVersion: example.org/v1
kind: Shop
metadata:
  name: shop
size: 3

# how to reach it
port: 80
host: a
tier: blue
