l: [a,
    b,
    c,
    d]
m: {x: 1, y: 2, z: 3}
