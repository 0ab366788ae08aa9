resources:
  - a.yaml
  - local.yaml
  - c.yaml
images:
  - name: web
    newTag: "2"
    newName: fork/web
  - name: db
    newTag: "9"
patches:
  - path: p1.yaml
  - path: p2.yaml
    target:
      kind: StatefulSet
  - path: local.yaml
