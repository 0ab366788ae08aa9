apiVersion: example.org/v1
kind: Shop
metadata:
  name: shop
script: |
  make all  
  make install
size: 3
