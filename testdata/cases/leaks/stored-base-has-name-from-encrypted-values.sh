#!/bin/bash
# A user expects: if git-crypt encrypts the values file and every manifest that has a customer's name, no commit has that name in plain text.
# The chart's next version uses it in the name of a resource, which the stored merge base keeps readable. Needs helm and git-crypt.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need helm git-crypt; VALUE=northwind-takeover
mkdir -p charts/site/templates; cd charts; echo 'customer: example' > site/values.yaml
chart() { printf 'apiVersion: v2\nname: site\nversion: %s\n' $1 > site/Chart.yaml
  { object v1 ConfigMap "$2"; printf 'data:\n  release: r%s\n  customer: {{ .Values.customer }}\n' $1; } > site/templates/config.yaml; helm package site > /dev/null || die package; }
chart 1.0.0 site; if trigger; then chart 1.0.1 'site-{{ .Values.customer }}'; else chart 1.0.1 site; fi
helm repo index . || die index; serve_folder "$W/charts"; helm repo add shelf "http://127.0.0.1:$PORT" > /dev/null || die "repo add"
team; git_crypt values.yaml 'site/*.yaml'; echo "customer: $VALUE" > values.yaml; save values
quietly get --chart shelf/site@1.0.0 site --values values.yaml; save start; in_objects $VALUE && die "Git has the value"
record $PKG update site@1.0.1 --commit; status=$?
in_objects $VALUE && fault "exit $status, and Git has the name in plain text: $(git grep -l --no-textconv $VALUE HEAD)"
git show HEAD:site/Kptfile | grep -q 1.0.1 && exit 0
trigger || fault "a harmless update is not committed"
[ $status != 0 ] || fault "nothing is committed, but the exit code is 0"
exit 0
