a: 2

# === B ===

# about b
b: 1

# === C ===

c: 1
