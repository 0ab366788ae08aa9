args:
  - a # A
  - c # C2
