rules:
  - apiGroups: [""]
    verbs:
      - get
      - list
