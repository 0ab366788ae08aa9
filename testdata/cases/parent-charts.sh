# Helpers for the scripts about a fork's parent chart.
# A script reads this file after the prelude.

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
# Serve a chart repository at $CHARTS. `publish FOLDER` adds a chart to it.
serve_repository() { mkdir "$W/served"; serve_folder "$W/served"; CHARTS=http://127.0.0.1:$PORT; }
publish() { { helm package "$1" -d "$W/served" && helm repo index "$W/served" --url "$CHARTS" && helm repo add --force-update acme "$CHARTS"; } > "$W/log" 2>&1 || die "the chart repository"; }
