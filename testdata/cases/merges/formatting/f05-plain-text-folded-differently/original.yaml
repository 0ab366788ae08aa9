d: this is a long
  text here
c: 1
