#!/bin/bash
# A user expects: a review if their fork of a chart pins a digest, which decides although the tag rises.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; mkdir app/deploy/templates
chart() { printf "apiVersion: v2\nname: notes\nversion: %s\nappVersion: %s\n" "$@" > app/deploy/Chart.yaml; }
printf 'image:\n  repository: example.org/notes\n  tag: ""\n  digest: ""\n' > app/deploy/values.yaml
deployment notes '"{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ with .Values.image.digest }}@{{ . }}{{ end }}"' > app/deploy/templates/notes.yaml
chart 1.0.0 2.1.0; release v1.0.0; chart 1.0.1 2.1.4; release v1.0.1
get v1.0.0
trigger && sed -i "s/digest: \"\"/digest: sha256:$(printf 'ab%.0s' {1..32})/" app/values.yaml
save fork
must update app@v1.0.1; needs_review held-image; has app/Chart.yaml 2.1.4
