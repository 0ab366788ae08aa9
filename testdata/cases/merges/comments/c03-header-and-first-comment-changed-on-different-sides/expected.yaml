# Copyright 2024

# first, ours
a: 5
b: 2
