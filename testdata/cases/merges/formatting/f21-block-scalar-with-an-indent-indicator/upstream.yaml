s: |2
    x
  b
  c2
