a: !Ref Foo
b: !Sub "x${y}"
c: !GetAtt
  - a
  - b
