# old remark
a: 1
b: 3
