name:    a
version: 2
x:       2
new:     3
