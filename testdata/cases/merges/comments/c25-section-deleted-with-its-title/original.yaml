a: 1

# === B ===

# about b
b: 1

# === C ===

c: 1
