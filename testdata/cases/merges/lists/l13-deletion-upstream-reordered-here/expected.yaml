l:
  - name: d
  - name: a
  - name: c
