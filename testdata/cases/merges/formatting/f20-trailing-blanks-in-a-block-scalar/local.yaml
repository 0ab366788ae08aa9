s: |
  a1  
  b
  c
