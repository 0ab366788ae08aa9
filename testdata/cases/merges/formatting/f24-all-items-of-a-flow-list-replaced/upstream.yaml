apiVersion: example.org/v1
kind: Shop
metadata:
  name: shop
hosts: [ c ]
size: 3
