a: "one
  three"
b: 1
