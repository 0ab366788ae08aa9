s: |2
    x1
  b
  c
