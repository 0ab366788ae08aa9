#!/bin/bash
# A user expects: a release spells out a webhook rule's default, scope: '*', in a template. The fork's deployer
# is elsewhere. That grants nothing, so the update is clean.
# CONTROL=1 leaves out the trigger: the release adds another line.
. "$(dirname "$0")/../prelude.sh" || exit 2
hook() {
  printf 'apiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingWebhookConfiguration\nmetadata:\n  name: {{ .Release.Name }}\nwebhooks:\n- name: check.example.org\n  sideEffects: None\n  admissionReviewVersions: [v1]\n  clientConfig:\n    url: https://check.example.org\n  rules:\n  - apiGroups: [apps]\n    apiVersions: [v1]\n    operations: [CREATE]\n    resources:\n    {{- range .Values.resources }}\n    - {{ . }}\n    {{- end }}\n'
}
chart() { printf 'apiVersion: v2\nname: check\nversion: %s\n' "$1" > check/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p check/templates; echo 'resources: [deployments]' > check/values.yaml
hook > check/templates/hook.yaml; chart 1.0.0; release v1.0.0; cp -r check "$W/copy"
if trigger; then echo "    scope: '*'"; else echo '    scope: Namespaced'; fi >> check/templates/hook.yaml; chart 1.0.1; release v1.0.1
cd "$W"; team; cp -r "$W/copy" check; sed -i 's/^  sideEffects: None/&\n  timeoutSeconds: 3/' check/templates/hook.yaml; save copy
quietly adopt check "$U/app.git/check"; save adopt; run update check@v1.0.1 || fault "the update fails"
clean || fault "a needless stop"
exit 0
