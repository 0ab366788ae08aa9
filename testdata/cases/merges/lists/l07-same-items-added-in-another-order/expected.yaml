l: [a, c, b]
