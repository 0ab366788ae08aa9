#!/bin/bash
# A user expects: a fork runs its own build, under its own name and number, and has deleted upstream's digest.
# The update never writes upstream's tag or digest beside that name, since no such image exists.
# CONTROL=1 leaves out the trigger: upstream's image stays.
. "$(dirname "$0")/../prelude.sh" || exit 2
digest() { printf 'sha256:%064d' "$1"; }
values() { printf 'image:\n  registry: example.org\n  image: %s\n  tag: "%s"\n' "$1" "$2"; [ -z "$3" ] || echo "  digest: $3"; echo "port: $4"; }
chart() { printf 'apiVersion: v2\nname: gate\nversion: %s\n' "$1" > gate/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p gate/templates
workload Deployment gate | sed 's|image: .*|image: "{{ .Values.image.registry }}/{{ .Values.image.image }}:{{ .Values.image.tag }}{{ with .Values.image.digest }}@{{ . }}{{ end }}"|' > gate/templates/deployment.yaml
chart 4.1.0; values gate v1.1.0 "$(digest 1)" 80 > gate/values.yaml; release gate-4.1.0; cp -r gate "$W/copy"
chart 4.1.1; if trigger; then values gate v1.1.1 "$(digest 2)" 8080; else values gate v1.1.0 "$(digest 1)" 8080; fi > gate/values.yaml; release gate-4.1.1
cd "$W"; team; cp -r "$W/copy" gate; values acme/shield 6.5.0 "" 80 | sed 's|example.org|registry.example.com|' > gate/values.yaml; save copy
quietly adopt gate "$U/app.git/gate" --original gate-4.1.0; save adopt; run update gate@gate-4.1.1 || fault "the update fails"
grep -q 8080 gate/values.yaml || fault "the release is missing"
grep -q acme/shield gate/values.yaml || fault "the team's image is lost"
grep -q -e v1.1.1 -e sha256 gate/values.yaml && fault "the team's image got upstream's tag or digest"
exit 0
