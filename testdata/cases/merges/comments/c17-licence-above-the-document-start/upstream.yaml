# Copyright 2024
---
a: 1
b: 2
