a: 1
b: 3
# see docs
