rules:
- apiGroups: [""]
  verbs:
  - get
  - watch
  - list
