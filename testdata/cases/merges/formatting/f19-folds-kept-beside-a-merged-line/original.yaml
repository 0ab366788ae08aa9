s: >
  one two
  three

  four
