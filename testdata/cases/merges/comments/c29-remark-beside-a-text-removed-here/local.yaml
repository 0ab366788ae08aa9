apiVersion: example.org/v1
kind: Shop
metadata:
  name: shop
script: |
  make
  make install
size: 3
