apiVersion: v1
kind: Pod
metadata:
  name: p
spec:
  containers:
    - name: a
      env:
        - name: A
          value: "1"
        - name: A
          value: "7"
        - name: B
          value: "3"
