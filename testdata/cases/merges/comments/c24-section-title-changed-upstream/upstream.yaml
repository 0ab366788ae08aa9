a: 1

# === Cache ===

# about c
c: 1
