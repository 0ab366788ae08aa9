a: 1
l: 1

# end
