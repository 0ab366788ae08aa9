rules:
  - apiGroups: [""]
    resources: [pods, services]
    verbs: [get, list, delete]
