#!/bin/bash
# A user expects: upstream tags release-1.2.0 and so on, each on a branch of its own. A fork with its own chart
# number was copied from release-1.2.0. After plain adopt, @latest is release-1.4.0, not unreleased work on main.
# CONTROL=1 leaves out the trigger: the tags are v1.2.0 and so on.
. "$(dirname "$0")/../prelude.sh" || exit 2
prefix=v; trigger && prefix=release-
chart() { printf 'apiVersion: v2\nname: stream\nversion: %s\nappVersion: %s\n' "$2" "$3" > "$1/Chart.yaml"; }
upstream; rmdir app/deploy; cd app; mkdir -p helm/stream/templates; printf 'image: example.org/stream\ntag: latest\n' > helm/stream/values.yaml
workload Deployment stream | sed 's|image: .*|image: "{{ .Values.image }}:{{ .Values.tag }}"|' > helm/stream/templates/deployment.yaml
for minor in 2 3 4 5; do
  export GIT_AUTHOR_DATE="2024-0$minor-01T12:00:00Z" GIT_COMMITTER_DATE="2024-0$minor-01T12:00:00Z"
  chart helm/stream 1.$minor-SNAPSHOT 1.$minor-SNAPSHOT; echo "feature$minor: true" >> helm/stream/values.yaml; save "work on 1.$minor"
  [ $minor = 5 ] && break
  git checkout -q -b "branch-1.$minor"; chart helm/stream 1.$minor.0 1.$minor.0; release "${prefix}1.$minor.0"
  [ $minor = 2 ] && cp -r helm/stream "$W/copy"
  git checkout -q main
done
unset GIT_AUTHOR_DATE GIT_COMMITTER_DATE
cd "$W"; team; cp -r "$W/copy" stream; chart stream 2.4.2 1.3.0
sed -i 's/^spec:/spec:\n  minReadySeconds: 10/' stream/templates/deployment.yaml; save copy
run adopt stream "$U/app.git/helm/stream" || fault "the copy is refused"
save adopt; run update stream@latest || fault "the update fails"
grep -q feature5 stream/values.yaml && fault "the copy got unreleased work"
grep -q feature4 stream/values.yaml || fault "the newest release is missing"
exit 0
