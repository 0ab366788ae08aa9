l:
  - name: d
  - name: b
  - name: a
  - name: c
