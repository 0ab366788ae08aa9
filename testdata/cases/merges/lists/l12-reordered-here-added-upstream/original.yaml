l:
  - name: a
  - name: b
  - name: c
