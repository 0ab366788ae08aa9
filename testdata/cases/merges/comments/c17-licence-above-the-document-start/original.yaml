# Copyright 2020
---
a: 1
b: 2
