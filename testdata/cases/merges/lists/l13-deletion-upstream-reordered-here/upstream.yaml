l:
  - name: a
  - name: c
  - name: d
