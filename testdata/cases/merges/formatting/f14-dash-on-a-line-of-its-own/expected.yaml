l:
-
  name: a
  v: 2
-
  name: b
  v: 3
-
  name: c
  v: 1
