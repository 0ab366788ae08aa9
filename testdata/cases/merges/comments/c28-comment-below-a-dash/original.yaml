apiVersion: example.org/v1
kind: Shop
metadata:
  name: shop
rules:
  -
    path: /a
  -
    path: /b
size: 3
