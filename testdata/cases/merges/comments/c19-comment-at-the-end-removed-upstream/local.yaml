a: 5

# vim: x
