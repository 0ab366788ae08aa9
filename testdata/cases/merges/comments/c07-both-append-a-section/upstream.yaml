a: 1

# up
b: 2
