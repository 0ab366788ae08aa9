l:
  - name: a # AA
    v: 3
  - name: b # B
    v: 2
