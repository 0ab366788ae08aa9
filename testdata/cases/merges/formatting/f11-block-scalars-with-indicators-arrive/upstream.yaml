a: 1
b: |2-
    indented
  less
c: |+
  keep

