apiVersion: example.org/v1
kind: Shop
metadata:
  name: shop
hosts: [ a, b ]
size: 3
