a: yes
b: on
c: true
