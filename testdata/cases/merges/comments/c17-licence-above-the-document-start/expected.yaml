# Copyright 2024
---
a: 5
b: 2
