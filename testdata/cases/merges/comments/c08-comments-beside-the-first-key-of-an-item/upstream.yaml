l:
  - name: a # AA
    v: 1
  - name: b # B
    v: 2
