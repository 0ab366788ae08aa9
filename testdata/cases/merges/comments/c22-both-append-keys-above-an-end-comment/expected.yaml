a: 1
l: 1
u: 1

# end, new
