l:
  # group one

  - name: a
    x: 1
