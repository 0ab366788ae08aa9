apiVersion: x.example.org/v1
kind: X
metadata:
  name: x
spec:
  l:
    - name: a
      v: 10
    - v: 2
    - name: c
      v: 3
    - name: d
      v: 4
