#!/bin/bash
# A user expects: if a forked chart stops reading a value that the team gives it, the update is not clean,
# whichever tool deploys the chart. Here that is helmfile, with a templated values file.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; mkdir app/deploy/templates
chart() {
  printf 'apiVersion: v2\nname: relay\nversion: %s\n' "$1" > app/deploy/Chart.yaml
  printf 'tls:\n  %s: false\n' "$2" > app/deploy/values.yaml
  map relay "strict: \"{{ .Values.tls.$2 }}\"" > app/deploy/templates/config.yaml
  release "v$1"
}
chart 1.0.0 verifyPeers
if trigger; then chart 1.1.0 checkPeers; else chart 1.1.0 verifyPeers; fi
get v1.0.0
printf 'releases:\n- name: relay\n  chart: ./app\n  values: [relay.yaml.gotmpl]\n' > helmfile.yaml
printf 'tls:\n  verifyPeers: true\nzone: {{ .Environment.Name }}\n' > relay.yaml.gotmpl; save helmfile
must update app@v1.1.0
needs_review not-checked
if trigger; then says 'no longer reads `tls.verifyPeers`'; else says 'Verdict: clean'; fi
