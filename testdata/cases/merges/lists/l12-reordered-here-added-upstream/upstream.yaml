l:
  - name: a
  - name: n
  - name: b
  - name: c
