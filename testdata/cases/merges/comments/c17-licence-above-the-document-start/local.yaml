# Copyright 2020
---
a: 5
b: 2
