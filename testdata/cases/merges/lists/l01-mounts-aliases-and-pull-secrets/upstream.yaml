apiVersion: v1
kind: Pod
metadata:
  name: p
spec:
  containers:
    - name: a
      volumeMounts:
        - name: v
          mountPath: /a
          readOnly: true
        - name: v
          mountPath: /b
          subPath: b
        - name: u
          mountPath: /u
  hostAliases:
    - ip: 10.0.0.1
      hostnames: [a, b, c]
  imagePullSecrets:
    - name: x
    - name: y
