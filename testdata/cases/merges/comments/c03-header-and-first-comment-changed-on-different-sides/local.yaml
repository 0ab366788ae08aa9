# Copyright 2020

# first, ours
a: 5
b: 2
