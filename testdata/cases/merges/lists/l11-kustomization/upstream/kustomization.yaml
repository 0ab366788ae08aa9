resources:
  - a.yaml
  - b.yaml
  - c.yaml
images:
  - name: web
    newTag: "2"
patches:
  - path: p1.yaml
  - path: p2.yaml
    target:
      kind: StatefulSet
