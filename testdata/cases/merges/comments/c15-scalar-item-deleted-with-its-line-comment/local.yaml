args:
  - a # A
  - c # C
