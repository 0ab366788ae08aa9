a: "one
  two"
b: 2
