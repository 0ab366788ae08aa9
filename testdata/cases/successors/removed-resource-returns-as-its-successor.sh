#!/bin/bash
# A user expects: if the team removed upstream's Ingress to keep a console private, and upstream replaces that Ingress by an HTTPRoute
# of the same name to the same Service, the update leaves the route out or stops. It must not publish the console as a clean update.
. "$(dirname "$0")/../prelude.sh" || exit 2
ingress() { object networking.k8s.io/v1 Ingress console; printf 'spec:\n  rules:\n  - %s\n    http:\n      paths:\n      - path: /\n        pathType: Prefix\n        backend:\n          service:\n            name: console\n            port: {number: 80}\n' "$1"; }
route() { object gateway.networking.k8s.io/v1 HTTPRoute console; printf 'spec:\n  %s\n  parentRefs: [{name: public}]\n  rules:\n  - backendRefs: [{name: console, port: 80}]\n' "$1"; }
if trigger; then old= new=; else old='host: console.example.org' new='hostnames: [console.example.org]'; fi
upstream; cd app; mkdir console; workload Deployment console > console/app.yaml; ingress "$old" > console/ingress.yaml
{ object v1 Service console; printf 'spec:\n  selector: {app: console}\n  ports:\n  - port: 80\n'; } > console/service.yaml; release v1.0.0
rm console/ingress.yaml; route "$new" > console/route.yaml; release v1.1.0
cd "$W"; team; quietly get "$U/app.git/console@v1.0.0" console; rm console/ingress.yaml; save start
record $PKG update console@v1.1.0 --fail-on-review; status=$?
[ $status = 3 ] && exit 0
[ $status = 0 ] || fault "the update exits $status"
! grep -q HTTPRoute console/*.yaml || fault "clean, but the console that the team kept private is published again"
exit 0
