#!/bin/bash
# A user expects: a patch of my edited chart goes through if nothing holds its image. Other files only look as if they did:
# the values of another release, a chart with a similar name, another chart's key of the same name, a comment,
# a changelog, an expression without a version, and values that already have the new tag. Needs Helm.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
chart() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "%s"\n' "$1" "$1" > relay/Chart.yaml; }
upstream; rmdir app/deploy; cd app; mkdir -p relay/templates; printf 'image:\n  repository: example.org/relay\n  tag: ""\n' > relay/values.yaml
workload Deployment relay | sed 's#image: .*#image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"#' > relay/templates/deployment.yaml
chart 1.4.0; release v1.4.0; cp -r relay "$W/copy"; chart 1.4.1; release v1.4.1
cd "$W"; team; mkdir -p charts/relay-exporter charts/queue helmfile.d/relay helmfile.d/wiki; cp -r "$W/copy" charts/relay
sed -i 's/^spec:/spec:\n  minReadySeconds: 10/' charts/relay/templates/deployment.yaml
for other in relay-exporter queue; do printf 'apiVersion: v2\nname: %s\nversion: 0.1.0\n' $other > charts/$other/Chart.yaml; done
printf 'image:\n  repository: example.org/relay-exporter\n  tag: 1.4.0\n' > charts/relay-exporter/values.yaml
printf 'relay:\n  image:\n    repository: example.org/queue-relay\n    tag: 0.9.0\n' > charts/queue/values.yaml
printf 'releases:\n- name: relay\n  chart: ../charts/relay\n  values:\n  - relay/values.yaml\n  - relay/values-{{ .Environment.Name }}.yaml.gotmpl\n- name: wiki\n  chart: shop/wiki\n  values:\n  - wiki/values.yaml\n' > helmfile.d/apps.yaml.gotmpl
printf 'image:\n  repository: mirror.example.org/relay\n  # tag: 1.4.0\nbackup:\n  image:\n    tag: 1.2.0\n' > helmfile.d/relay/values.yaml
printf 'image:\n  tag: 1.4.1\n' > helmfile.d/relay/values-test.yaml.gotmpl
printf 'image:\n  tag: {{ .Values | get "tag" "" | quote }}\n' > helmfile.d/relay/values-prod.yaml.gotmpl
printf 'image:\n  repository: example.org/wiki\n  tag: 1.4.0\n' > helmfile.d/wiki/values.yaml
printf '# Changes\n\n- We now run example.org/relay:1.4.0.\n' > CHANGELOG.md
save copy; quietly adopt charts/relay "$U/app.git/relay" --original v1.4.0; save adopt; run update charts/relay@v1.4.1 || fault "the update fails"
clean || fault "a needless stop"
[ -z "$(git status --porcelain -- . ':!charts/relay')" ] || fault "the update edits files that hold nothing"
helm template relay charts/relay -f helmfile.d/relay/values.yaml | grep -q 'mirror.example.org/relay:1.4.1' || fault "my values do not deploy the release"
exit 0
