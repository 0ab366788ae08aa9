# h1

# c
a: 1
---
# h2

# c
b: 1
# e2
