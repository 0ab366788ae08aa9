#!/bin/bash
# A user expects: a copy of an install manifest, renamed and split into deployment.yaml and rbac.yaml, is tracked against that manifest,
# also after the advised `--original`; an update brings the new image, or asks for a review, and writes no Helm template text.
# CONTROL=1 leaves out the trigger (a chart below the manifest's folder, with a template of the same file name).
# SAME_TEMPLATE= (empty) leaves the template unchanged in the release.
. "$(dirname "$0")/../prelude.sh" || exit 2
git init -q disk.git && cd disk.git && mkdir -p deploy/chart/templates || die init
rbac() { printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: disk\n  namespace: disk\n---\napiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata:\n  name: disk\nrules:\n- apiGroups: [""]\n  resources: [nodes]\n  verbs: [get, list]\n'; }
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\n  namespace: disk\nspec:\n  replicas: 1\n  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n    spec:\n      serviceAccountName: disk\n%b      containers:\n      - name: disk\n        image: %s\n        args:\n        - start\n' "$1" "$1" "$1" "${3:-}" "$2"; }
release() { { rbac; echo ---; deployment disk "acme/disk:$1"; } > deploy/install.yaml
  if trigger; then printf 'apiVersion: v2\nname: disk\nversion: %s\n' "${1#v}" > deploy/chart/Chart.yaml; echo 'image: acme/disk' > deploy/chart/values.yaml
    deployment '{{ include "disk.name" . }}' '{{ .Values.image }}' "${2:-}" > deploy/chart/templates/deployment.yaml; fi; save "$1"; git tag "$1"; }
release v1.0.0; release v1.0.1 "${SAME_TEMPLATE-      hostUsers: {{ .Values.hostUsers \}\}\\n}"; cd ..
team; mkdir disk; rbac > disk/rbac.yaml; deployment ssd acme/disk:v1.0.0 > disk/deployment.yaml; save copy
$PKG adopt disk "$U/disk.git/deploy" > "$W/log" 2>&1 || $PKG adopt disk "$U/disk.git/deploy" --original v1.0.0 >> "$W/log" 2>&1 || { cat "$W/log"; die adopt; }; save adopt
$PKG update disk@v1.0.1 >> "$W/log" 2>&1; [ -z "${SHOW:-}" ] || cat "$W/log"
! grep -rq '{{' disk/*.yaml || fault "Helm template text was written to a manifest. $(grep Verdict "$W/log")"
grep -rq acme/disk:v1.0.1 disk/*.yaml || grep -q -e possible-rename -e "Verdict: review (not-applied" "$W/log" || fault "the new image is missing. $(grep Verdict "$W/log")"
