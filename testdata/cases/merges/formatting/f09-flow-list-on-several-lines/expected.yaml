l: [a,
    b2,
    c,
    d]
m: {x: 5, y: 2, z: 3}
