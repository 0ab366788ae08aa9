a: 2
b: |2-
    indented
  less
c: |+
  keep

