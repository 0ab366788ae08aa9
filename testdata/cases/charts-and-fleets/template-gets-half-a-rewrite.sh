#!/bin/bash
# A user expects: if upstream rewrites a one-line list of a chart's template as several lines, and the team edited
# that line, the result has one side's list. It must not have the team's line followed by upstream's items.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app || die cd
mkdir -p web/templates; printf 'apiVersion: v2\nname: web\nversion: 1.0.0\n' > web/Chart.yaml; echo 'verbose: false' > web/values.yaml
template() { printf 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\n  {{- with .Values.labels }}\n  labels: {{ toJson . }}\n  {{- end }}\nspec:\n  containers:\n    - name: web\n      image: example.org/web:1\n%b      workingDir: /srv\n' "$1" > web/templates/pod.yaml; }
template '      args: [serve, --port=80]\n'; release v1.0.0
if trigger; then template '      args:\n        - serve\n        - --port=80\n        {{- if .Values.verbose }}\n        - --verbose\n        {{- end }}\n'
else template '      args: [serve, --port=80, --verbose]\n'; fi; release v1.0.1
cd "$W"; team; must get "$U/app.git/web@v1.0.0" web; save get
sed -i 's/--port=80]/--port=80, --region=north]/' web/templates/pod.yaml; save region
run update web@v1.0.1 || fault "the update fails"
cat web/templates/pod.yaml >> "$W/out"
grep -q 'args: \[' web/templates/pod.yaml && grep -q '^ *- serve' web/templates/pod.yaml && fault "a block list follows a flow list, so the chart no longer renders"
exit 0
