a: 1

# === C ===

# about c
c: 1
