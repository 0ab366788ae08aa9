apiVersion: example.org/v1
kind: Shop
metadata:
  name: shop
script: | # runs first
  make
  make install
size: 3
