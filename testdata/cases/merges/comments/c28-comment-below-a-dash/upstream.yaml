apiVersion: example.org/v1
kind: Shop
metadata:
  name: shop
rules:
  -
    path: /a
  -
    # the new shop
    path: /b
size: 3
