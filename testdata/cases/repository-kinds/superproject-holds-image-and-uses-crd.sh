#!/bin/bash
# A user expects: for a package in a submodule, an overlay of the superproject that pins the old image, and a resource
# there that sets a CRD's removed field, are reported once. The submodule's own overlay is built once.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
crd() {
  object apiextensions.k8s.io/v1 CustomResourceDefinition queues.example.org
  printf 'spec:\n  group: example.org\n  scope: Namespaced\n  names: {kind: Queue, plural: queues}\n  versions:\n'
  printf '  - name: v1\n    served: true\n    storage: true\n    schema:\n      openAPIV3Schema:\n        type: object\n'
  printf '        properties:\n          spec: {type: object, properties: {%s: {type: boolean}}}\n' "$1"
}
upstream; printf 'resources:\n- web.yaml\n- crd.yaml\n' > app/deploy/kustomization.yaml
workload Deployment web > app/deploy/web.yaml; crd durable > app/deploy/crd.yaml; release v1.0.0
workload Deployment web web:1.1.0 > app/deploy/web.yaml; crd persistent > app/deploy/crd.yaml; release v1.1.0
get v1.0.0; mkdir small; printf 'resources:\n- ../app\n' > small/kustomization.yaml; save small
git init -q "$W/platform" && cd "$W/platform" && git -c protocol.file.allow=always submodule -q add "$W/team" bases || die submodule
mkdir prod; printf 'resources:\n- ../bases/small\nimages:\n- {name: example.org/web, newTag: 1.0.0}\n' > prod/kustomization.yaml
{ object example.org/v1 Queue orders; echo 'spec: {durable: true}'; } > queue.yaml; save prod
must update bases/app@v1.1.0 --dry-run --format json
python3 - "$W/out" <<'END' || fault "a finding is missing or repeated"
import json, sys
report = json.load(open(sys.argv[1]))
reasons = [reason["name"] for reason in report["verdict"]["reasons"]]
assert reasons.count("held-image") == 1, reasons
assert [w["file"] for w in report["warnings"] if w["check"] == "schema-violation"] == ["../../queue.yaml"]
assert sorted(build["path"] for build in report["builds"]) == ["prod", "small"]
assert "no file here uses" not in str(report)
END
