a: !Ref Foo
b: !Sub "z${y}"
c: !GetAtt
  - a
  - b
