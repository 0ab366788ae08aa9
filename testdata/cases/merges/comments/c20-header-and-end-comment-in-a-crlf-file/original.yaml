# x

a: 1
