rules:
  - apiGroups: [""]
    verbs:
      - get
