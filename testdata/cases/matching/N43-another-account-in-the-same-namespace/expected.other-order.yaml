apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: ops
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: ops}
subjects:
- kind: ServiceAccount
  name: web
  namespace: shop
- kind: ServiceAccount
  name: backup
  namespace: monitoring
- kind: ServiceAccount
  name: scraper
  namespace: blue
