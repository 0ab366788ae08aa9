apiVersion: v1
kind: ConfigMap
metadata:
  name: a
data:
  c.json: |
    {
      "a": 1,
      "b": {"c": 2, "d": true},
      "l": [1, 2, 3]
    }
