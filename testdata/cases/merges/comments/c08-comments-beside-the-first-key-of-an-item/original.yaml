l:
  - name: a # A
    v: 1
