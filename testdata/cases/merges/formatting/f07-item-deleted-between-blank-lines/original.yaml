l:
  - name: a
    v: 1

  - name: b
    v: 1

  - name: c
    v: 1
