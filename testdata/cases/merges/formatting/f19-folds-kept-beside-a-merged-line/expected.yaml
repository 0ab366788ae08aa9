s: >
  zero one two
  three

  four five
