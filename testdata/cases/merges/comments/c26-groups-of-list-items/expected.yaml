l:
  # group one

  - name: a
    x: 1

  # group two

  - name: b
