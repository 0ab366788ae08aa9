a: 1
u: 1

# end, new
