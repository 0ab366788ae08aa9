a: yes
b: on
c: true
d: 1
