# y

a: 2

# end
