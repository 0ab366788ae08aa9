s: |
  a  
  b
  c2
