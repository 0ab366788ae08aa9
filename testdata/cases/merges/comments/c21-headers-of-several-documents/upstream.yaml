# h1

# c
a: 1
---
# h2 new

# c
b: 1
# e2 new
