#!/bin/bash
# A user expects: an update that removes a folder needs a review if the values of an app-of-apps chart name it as a path.
# CONTROL=1 also writes the Application out.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream; cd app; mkdir deploy/prod
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  mode: live\n' > deploy/prod/config.yaml
printf 'resources:\n  - config.yaml\n' > deploy/prod/kustomization.yaml; release v1.0.0
mkdir deploy/overlays; git mv deploy/prod deploy/overlays/prod; release v1.1.0
app() { printf 'apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata:\n  name: web\nspec:\n  project: default\n  destination: {name: in-cluster}\n  source:\n    repoURL: https://git.example.com/acme/team.git\n    path: %s\n' "$1"; }
cd "$W"; team; quietly get $U/app.git/deploy@v1.0.0 vendor/web; mkdir -p root/templates
printf 'apiVersion: v2\nname: root\nversion: 1.0.0\n' > root/Chart.yaml
printf 'apps:\n  web:\n    path: vendor/web/prod\n' > root/values.yaml
{ echo '{{- range $name, $app := .Values.apps }}'; echo ---; app '{{ $app.path }}' | sed 's/name: web/name: {{ $name }}/'; echo '{{- end }}'; } > root/templates/apps.yaml
trigger || app vendor/web/prod > web-app.yaml
save deploy
run update vendor/web@v1.1.0 --fail-on-review && fault "the update is clean, although it removes the folder vendor/web/prod that the repository deploys"
says needs-review; says 'line 3 references `vendor/web/prod`'
exit 0
