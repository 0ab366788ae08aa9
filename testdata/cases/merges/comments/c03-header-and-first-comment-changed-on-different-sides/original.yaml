# Copyright 2020

# first
a: 1
b: 2
