rules:
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list, watch]
