# License
#
# text

a: 5
