l:
  # group one

  - name: a

  # group two

  - name: b
