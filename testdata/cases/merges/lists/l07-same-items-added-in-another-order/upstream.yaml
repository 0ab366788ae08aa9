l: [a, b, c]
