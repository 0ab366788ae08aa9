#!/bin/bash
# A user expects: a policy that a pull request advises works when it is pasted.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir web
ingress() { printf 'apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata:\n  name: web\nspec:\n  rules:\n    - host: %s\n      http:\n        paths:\n          - path: /\n            pathType: %s\n            backend: {service: {name: web, port: {number: 80}}}\n' "$@"; }
ingress example.com ImplementationSpecific > web/ingress.yaml; release v1.0.0; ingress example.com Prefix > web/ingress.yaml; release v1.0.1
cd "$W"; team; trigger && encrypt web/ingress.yaml; must get $U/app.git/web@v1.0.0 web
perl -pi -e 's/example.com/shop.wrenfield.example/; s/ImplementationSpecific/Exact/' web/ingress.yaml; save fetch
run update web@v1.0.1 --dry-run --format markdown || fault "the report failed"
grep -q 'pathType' "$W/out" || fault "the report lacks the collision"
! trigger || ! grep -q wrenfield "$W/out" || fault "the Markdown shows the private host"
grep -q '^protect:' "$W/out" || exit 0
sed -n '/^```yaml/,/^```$/{/^```/!p;}' "$W/out" > "$(grep -oE 'web/pkgupdate[.](yaml|policy)' "$W/out" | head -1)" || die policy; save policy
run update web@v1.0.1 || fault "the advised policy stops the update"
grep -q 'ref: v1.0.1' web/Kptfile || fault "nothing was updated"
grep -q 'pathType: Exact' web/ingress.yaml || fault "the advised policy does not protect the field"
exit 0
