# h1

# c
a: 1
---
# h2

# c
b: 2
# e2
