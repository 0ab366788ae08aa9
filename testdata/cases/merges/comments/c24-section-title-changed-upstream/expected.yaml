a: 2

# === Cache ===

# about c
c: 1
