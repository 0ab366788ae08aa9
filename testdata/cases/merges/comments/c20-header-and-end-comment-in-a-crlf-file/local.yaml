# x

a: 2
