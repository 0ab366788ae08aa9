# Copyright 2024

# first
a: 1
b: 2
