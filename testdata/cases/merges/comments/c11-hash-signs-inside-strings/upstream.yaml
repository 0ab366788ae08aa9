a: "x # y"
b: x#y2
c: 'it''s # not'
d: 2
