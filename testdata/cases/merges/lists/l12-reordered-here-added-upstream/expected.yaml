l:
  - name: c
  - name: b
  - name: a
  - name: n
