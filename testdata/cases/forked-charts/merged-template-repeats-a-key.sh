#!/bin/bash
# A user expects: when the team writes an annotation into a template, and upstream later adds it to the
# default values, the merged chart renders it once, or the update stops. Helm prints a repeated key without
# a word, but Flux passes every render through kustomize's parser, which refuses it, so the release fails.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
need kustomize
catalog; mkdir -p relay/templates; chart relay 1.0.0 3.4.0
printf 'image: example.org/relay\npodAnnotations:\n  example.org/logs: json\n' > relay/values.yaml
cat > relay/templates/deployment.yaml <<'END'
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  selector:
    matchLabels:
      app: relay
  template:
    metadata:
      labels:
        app: relay
      annotations:
        {{- toYaml .Values.podAnnotations | nindent 8 }}
    spec:
      containers:
      - name: main
        image: "{{ .Values.image }}:{{ .Chart.AppVersion }}"
END
release v1.0.0
chart relay 1.0.1 3.4.1; echo '  example.org/scrape: "true"' >> relay/values.yaml; release v1.0.1
team; quietly get "$URL/relay@v1.0.0" relay; helm_release relay; save get
key=example.org/scrape; trigger || key=example.com/backup
sed -i "s#^      annotations:\$#&\n        $key: \"true\"#" relay/templates/deployment.yaml; save edit
as_flux() { mkdir -p "$W/post" && helm template relay relay > "$W/post/all.yaml" && printf 'resources:\n- all.yaml\nlabels:\n- pairs: {origin: relay}\n' > "$W/post/kustomization.yaml" && kustomize build "$W/post" > "$W/built" 2>> "$W/out"; }
as_flux || die "the chart fails before the update"
record $PKG update relay@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] && trigger && grep -q example.org/scrape "$W/out" && exit 0
[ $status = 0 ] || fault "the update fails, or stops without naming the key"
as_flux || fault "clean, but Flux's post-renderer refuses the render"
grep -q example.org/scrape "$W/built" && grep -q $key "$W/built" && grep -q 3.4.1 "$W/built" || fault "a change is lost"
exit 0
