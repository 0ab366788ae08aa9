l: [a,
    b,
    c]
m: {x: 1, y: 2}
