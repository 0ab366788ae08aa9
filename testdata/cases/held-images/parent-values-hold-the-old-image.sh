#!/bin/bash
# A user expects: an update of a forked subchart is clean only if the parent chart deploys the new image.
# The parent's values.yaml pins the subchart's tag. So the update stops, or the pin is raised.
# CONTROL=1 leaves out the trigger: the parent pins no tag.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
# chart NAME VERSION: writes upstream's chart
chart() {
  mkdir -p "$1/templates"; printf 'apiVersion: v2\nname: %s\nversion: %s\nappVersion: "%s"\n' "$1" "$2" "$2" > "$1/Chart.yaml"
  printf 'image:\n  repository: example.org/%s\n  tag: ""\n' "$1" > "$1/values.yaml"
  workload Deployment "$1" | sed 's#image: .*#image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"#' > "$1/templates/deployment.yaml"
}
# parent FOLDER, and dependency FOLDER NAME VERSION REPOSITORY
parent() { mkdir -p "$1"; printf 'apiVersion: v2\nname: %s\nversion: 0.1.0\ndependencies:\n' "${1##*/}" > "$1/Chart.yaml"; }
dependency() { printf -- '- name: %s\n  version: %s\n  repository: %s\n' "$2" "$3" "$4" >> "$1/Chart.yaml"; }
lock() { helm dependency update "$1" > "$W/log" 2>&1 || { cat "$W/log"; die "helm dependency update"; }; }
# deploys FOLDER: what Helm renders from a copy of the files that Git does not ignore
deploys() { rm -rf "$W/copy"; cp -r . "$W/copy"; (cd "$W/copy" && git clean -qfdX && helm dependency build "$1" >&2 && helm template web "$1") 2>> "$W/out"; }
upstream; rmdir app/deploy; cd app; for v in 1.4.0 1.4.1; do chart relay $v; chart cache $v; release v$v; done
cd "$W"; team; echo '*.tgz' > .gitignore; quietly get "$U/app.git/relay@v1.4.0" mail/vendor/relay
parent mail; dependency mail relay 1.x file://vendor/relay
trigger && printf 'relay:\n  image:\n    tag: 1.4.0\n' > mail/values.yaml
save fork; run update mail/vendor/relay@v1.4.1 || fault "the update fails"
! clean && trigger && exit 0
clean || fault "a needless stop"
deploys mail | grep -q relay:1.4.1 || fault "clean, but the parent deploys the old image"
exit 0
