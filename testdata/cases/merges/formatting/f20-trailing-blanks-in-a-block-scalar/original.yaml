s: |
  a  
  b
  c
