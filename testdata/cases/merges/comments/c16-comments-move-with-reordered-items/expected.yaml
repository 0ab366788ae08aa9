l:
  # two
  - name: b
    v: 1
  # one
  - name: a
    v: 2
