#!/bin/bash
# A user expects: if an input is encrypted, its values count, but nothing that the chart makes of them is shown.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; chart_upstream
printf '          args: [--site={{ .Values.site | upper }}]\n' >> "$T/deployment.yaml"; release v1.0.0
sed -i 's/--site/--place/; s/^  name: notes/  name: {{ .Values.site | replace "a" "e" }}/' "$T/deployment.yaml"
echo '      hostPID: {{ not .Values.isolated }}' >> "$T/deployment.yaml"; release v1.0.1
echo '{{ fail (upper .Values.site) }}' >> "$T/deployment.yaml"; release v1.0.2
get v1.0.0; trigger && encrypt release.yaml; helm_release 'site: harbour-north' > release.yaml; save fork
is_hidden() { ! trigger || ! grep -i 'h.rbour' "$W/out" || fault "a private value is shown"; }
for format in text details markdown json; do
  must update app@v1.0.1 --dry-run --format $format; says 'new-privileges|new privileges'; is_hidden
  must update app@v1.0.2 --dry-run --format $format; says build-failed; is_hidden
done
exit 0
