# h1

# c
a: 1
---
# h2 new

# c
b: 2
# e2 new
