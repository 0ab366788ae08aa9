a: "x # z"
b: x#y2
c: 'it''s # not'
d: 2
