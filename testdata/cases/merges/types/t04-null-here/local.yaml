a: null
b: 2
