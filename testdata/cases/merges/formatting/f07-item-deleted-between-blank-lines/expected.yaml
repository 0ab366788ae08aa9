l:
  - name: a
    v: 2

  - name: c
    v: 1
