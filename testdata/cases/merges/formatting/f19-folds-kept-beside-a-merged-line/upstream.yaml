s: >
  one two
  three

  four five
