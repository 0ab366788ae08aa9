name:    b
version: 1
x:       2
