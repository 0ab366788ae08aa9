l: [a,
    b2,
    c]
m: {x: 5, y: 2}
