rules:
- apiGroups: [""]
  verbs:
  - get
  - watch
