a: "x # z"
b: x#y
c: 'it''s # not'
d: 1
