args:
  - a # A
  - b # B
  - c # C2
