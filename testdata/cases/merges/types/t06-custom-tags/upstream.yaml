a: !Ref Bar
b: !Sub "x${y}"
c: !GetAtt
  - a
  - b
  - c
