a: "one
  three"
b: 2
