a: 1

# vim: x
