#!/bin/bash
# A user expects: an update after which the chart renders with no values at all is not clean, even if some values are unknown.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm; chart_upstream; echo '{{- define "notes.fullname" -}}notes{{- end }}' > "$T/_helpers.tpl"; release v1.0.0
chart 1.0.1 2.1.0; trigger && sed -i.old s/fullname/name/ "$T/_helpers.tpl" && rm "$T/_helpers.tpl.old"; release v1.0.1
get v1.0.0; { helm_release 'replicas: 2'; echo '  valuesFrom: [{kind: Secret, name: passwords}]'; } > release.yaml
map '{{ include "notes.fullname" . }}-ours' 'a: b' > app/templates/ours.yaml; save ours
must update app@v1.0.1; updated app v1.0.1
needs_review not-checked
trigger || clean || fault "the update stops, although the chart renders"
exit 0
