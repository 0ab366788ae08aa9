#!/bin/bash
# A user expects: an ApplicationSet that renders a chart, at a path which each cluster supplies, does not make the update
# of plain manifests elsewhere in the repository need a review. No Chart.yaml is in or above that package.
# CONTROL=1 writes the path of the chart out.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; cd app
printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  template:\n    spec:\n      containers:\n        - name: web\n          image: acme/web:1.0.0\n' > deploy/web.yaml; release v1.0.0
sed -i 's/1.0.0/1.0.1/' deploy/web.yaml; release v1.0.1
cd "$W"; team; quietly get $U/app.git/deploy@v1.0.0 vendor/web; mkdir -p addons/templates
printf 'apiVersion: v2\nname: addons\nversion: 1.0.0\n' > addons/Chart.yaml
printf 'apiVersion: v1\nkind: Namespace\nmetadata:\n  name: addons\n' > addons/templates/namespace.yaml
chart=addons; trigger && chart='{{metadata.annotations.chart_folder}}'
cat > addons.yaml <<END
apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata:
  name: addons
spec:
  generators:
    - clusters: {}
  template:
    metadata:
      name: 'addons-{{name}}'
    spec:
      project: default
      destination: {name: '{{name}}'}
      source:
        repoURL: https://git.example.com/acme/team.git
        path: '$chart'
        helm:
          releaseName: 'addons-{{name}}'
END
save deploy
run update vendor/web@v1.0.1 --fail-on-review || fault "an image patch needs a review because of a Helm source that cannot read it"
updated vendor/web v1.0.1
exit 0
