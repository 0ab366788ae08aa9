l:
  - name: a # A
    v: 3
