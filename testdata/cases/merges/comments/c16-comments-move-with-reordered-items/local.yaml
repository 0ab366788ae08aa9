l:
  # one
  - name: a
    v: 2
  # two
  - name: b
    v: 1
