resources:
  - a.yaml
  - local.yaml
images:
  - name: web
    newTag: "1"
    newName: fork/web
  - name: db
    newTag: "9"
patches:
  - path: p1.yaml
  - path: p2.yaml
    target:
      kind: Deployment
  - path: local.yaml
