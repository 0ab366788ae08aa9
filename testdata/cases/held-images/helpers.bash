# publish TAG: write upstream's Deployment, which its kustomization lists.
publish() {
  echo 'resources: [web.yaml]' > app/deploy/kustomization.yaml
  deployment web "example.org/web:$1" | sed 's/^  name: web/&\n  namespace: store/' > app/deploy/web.yaml
}
# pin FIELDS: commit the overlay `live`, with these fields in its entry of `images`.
pin() {
  mkdir live
  printf 'resources: [../app]\nimages: [{name: example.org/web, %s}]\n' "$1" > live/kustomization.yaml
  save pin
}
# chart FOLDER VERSION APP_VERSION: write a chart whose tag defaults to its appVersion.
chart() {
  mkdir -p "$1/templates"
  printf 'apiVersion: v2\nname: notes\nversion: %s\nappVersion: %s\n' "$2" "$3" > "$1/Chart.yaml"
  printf 'image:\n  repository: example.org/notes\n  tag: ""\n  digest: ""\n' > "$1/values.yaml"
  local tag='{{ .Values.image.tag | default .Chart.AppVersion }}' digest='{{ with .Values.image.digest }}@{{ . }}{{ end }}'
  deployment notes "\"{{ .Values.image.repository }}:$tag$digest\"" > "$1/templates/notes.yaml"
}
# Fork such a chart, whose release v1.0.1 raises appVersion from 2.1.0 to 2.1.4.
fork_chart() {
  upstream; chart app/deploy 1.0.0 2.1.0; release v1.0.0; chart app/deploy 1.0.1 2.1.4; release v1.0.1
  get v1.0.0
}
