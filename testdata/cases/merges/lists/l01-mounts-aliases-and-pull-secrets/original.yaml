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
        - name: v
          mountPath: /b
          subPath: b
  hostAliases:
    - ip: 10.0.0.1
      hostnames: [a, b]
  imagePullSecrets:
    - name: x
