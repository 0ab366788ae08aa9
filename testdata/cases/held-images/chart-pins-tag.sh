#!/bin/bash
# A user expects: a review if their fork of a chart pins the tag, and upstream raises appVersion.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; mkdir app/deploy/templates
chart() { printf "apiVersion: v2\nname: notes\nversion: %s\nappVersion: %s\n" "$@" > app/deploy/Chart.yaml; }
printf 'image:\n  repository: example.org/notes\n  tag: ""\n  digest: ""\n' > app/deploy/values.yaml
deployment notes '"{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ with .Values.image.digest }}@{{ . }}{{ end }}"' > app/deploy/templates/notes.yaml
chart 1.0.0 2.1.0; release v1.0.0; chart 1.0.1 2.1.4; release v1.0.1
get v1.0.0; sed -i 's|example.org/notes|mirror.example.com/notes|' app/values.yaml
trigger && sed -i 's/tag: ""/tag: 2.1.0/' app/values.yaml
save fork
must update app@v1.0.1; needs_review held-image
trigger && says 'set `image.tag` to `2.1.4`'
trigger || clean || fault "a mirror alone keeps no version"
