a: !Ref Bar
b: !Sub "z${y}"
c: !GetAtt
  - a
  - b
  - c
