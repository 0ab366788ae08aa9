#!/bin/bash
# A user expects: if they copied one CRD out of a chart, an update changes that file and brings no other.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; c=app/deploy; mkdir $c/templates $c/crds
crd() {
  printf 'apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata:\n  name: %ss.example.org\n' "$1"
  printf 'spec:\n  group: example.org\n  scope: Namespaced\n  names:\n    kind: %s\n    plural: %ss\n' "${1^}" "$1"
}
printf 'apiVersion: v2\nname: notes\nversion: 1.0.0\n' > $c/Chart.yaml
deployment notes '"notes:{{ .Chart.Version }}"' > $c/templates/deployment.yaml
for kind in page book shelf label; do crd $kind > $c/crds/$kind.yaml; done
release v1.0.0
printf '    shortNames:\n    - pg\n' >> $c/crds/page.yaml; crd author > $c/crds/author.yaml
deployment '{{ .Release.Name }}-indexer' indexer:1 > $c/templates/indexer.yaml
release v1.0.1
team; mkdir crds; crd page > crds/page.yaml; save copy
must adopt crds "$U/app.git/deploy" --original v1.0.0; save adopt
run update crds@v1.0.1 --fail-on-review || fault "the update stops"
has crds/page.yaml shortNames
[ -z "$(git ls-files --others)" ] || fault "the update brings files that the team never copied"
