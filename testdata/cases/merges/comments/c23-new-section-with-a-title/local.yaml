# === A ===

# about a
a: 2

# === C ===

# about c
c: 1
