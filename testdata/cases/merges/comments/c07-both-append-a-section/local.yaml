a: 1

# ours
c: 2
