resources:
  - a.yaml
  - b.yaml
images:
  - name: web
    newTag: "1"
patches:
  - path: p1.yaml
  - path: p2.yaml
    target:
      kind: Deployment
