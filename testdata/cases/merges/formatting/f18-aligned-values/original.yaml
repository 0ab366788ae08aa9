name:    a
version: 1
x:       2
