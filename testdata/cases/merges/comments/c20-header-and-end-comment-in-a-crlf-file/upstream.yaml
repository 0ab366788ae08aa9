# y

a: 1

# end
