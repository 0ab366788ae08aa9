l:
  # group one

  - name: a
