l:
-
  name: a
  v: 2
-
  name: b
  v: 1
-
  name: c
  v: 1
