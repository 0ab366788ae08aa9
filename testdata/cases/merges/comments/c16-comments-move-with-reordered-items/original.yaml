l:
  # one
  - name: a
    v: 1
  # two
  - name: b
    v: 1
