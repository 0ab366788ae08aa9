a: 1

# ours
c: 2

# up
b: 2
