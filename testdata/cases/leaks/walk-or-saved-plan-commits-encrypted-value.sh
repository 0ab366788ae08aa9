#!/bin/bash
# A user expects: without a terminal, neither a walk, nor `--one-commit`, nor `apply --commit` puts a value of a git-crypt file into Git in plain text. Needs git-crypt.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need git-crypt; VALUE=payroll-3.corp.example
catalog; mkdir pay side; { pipeline_start pay; printf '  - image: gcr.io/kpt-fn/apply-setters:v0.2.0\n    configPath: setters.yaml\n'; } > pay/Kptfile
{ function_config setters; echo '  bank: bank.example.com'; } > pay/setters.yaml; workload_at Deployment pay > pay/app.yaml; workload_at Deployment side > side/app.yaml; release v1.0.0
{ workload_at Deployment pay 1.0.1; trigger && args 'bank.example.com # kpt-set: ${bank}'; } > pay/app.yaml; workload_at Deployment side 1.0.1 > side/app.yaml; release v1.0.1
team; git_crypt pay/setters.yaml; quietly get "$URL/pay@v1.0.0" pay; quietly get "$URL/side@v1.0.0" side
sed -i "s/bank.example.com/$VALUE/" pay/setters.yaml; save start; in_objects $VALUE && die "Git has the value"
check() { cd "$W"; rm -rf try; cp -a team try; cd try || die cd; record $PKG plan pay@v1.0.1 || die plan; record $PKG "$@"; status=$?
  if in_objects $VALUE; then bad="$bad [$*: exit $status]"; elif ! git grep -q pay:1.0.1 HEAD; then trigger && [ $status != 0 ] || bad="$bad [$*: exit $status without a commit]"; fi; }
bad=; check update pay@v1.0.1 --walk; check update pay@v1.0.1 side@v1.0.1 --one-commit; check apply --commit
[ -z "$bad" ] || fault "Git has the value, or the update is missing:$bad"
exit 0
