# License
#
# text

a: 1
