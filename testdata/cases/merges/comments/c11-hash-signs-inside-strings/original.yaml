a: "x # y"
b: x#y
c: 'it''s # not'
d: 1
