# === A ===

# about a
a: 2

# === B ===

# about b
b: 1

# === C ===

# about c
c: 1
