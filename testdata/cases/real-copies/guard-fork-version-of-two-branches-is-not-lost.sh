#!/bin/bash
# A user expects: if two branches of the team raise a chart's version, the merge driver gives a conflict or
# the higher version. Neither branch is a fork of the other.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/real-copies/helpers.bash"
need helm
catalog; mkdir -p relay/templates
printf 'image:\n  repository: example.org/relay\n  pullPolicy: IfNotPresent\n  tag: ""\nlogLevel: info\n' > relay/values.yaml
workload Deployment relay | sed 's/image: .*/image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"/' > relay/templates/deployment.yaml
# `git enable` stores the first pkgupdate on PATH, so that must be the one under test.
mkdir "$W/bin"; printf '#!/bin/bash\nPATH=%q exec %s "$@"\n' "$PATH" "$PKG" > "$W/bin/pkgupdate"; chmod +x "$W/bin/pkgupdate"; PATH=$W/bin:$PATH
chart 1.4.0 3.4.0; release v1.4.0
new_team; quietly get "$URL/relay@v1.4.0" relay; quietly git enable; set_version 6.2.0; save fork
git switch -qc feature; set_version 7.0.0; echo 'port: 25' >> relay/values.yaml; save feature
git switch -q main; set_version 6.3.0; save "another feature"
record git merge feature || exit 0
[ "$(field version)" = 7.0.0 ] || fault "the merge is committed with $(field version), and 7.0.0 is lost"
exit 0
