#!/bin/bash
# A user expects: `update --commit` does not commit a result that it knows the API server to refuse, although both sides were valid.
# The team raised a request, and upstream lowers the limit below it.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
app() { workload_at Deployment cache $1; printf '        resources:\n          requests:\n            memory: 128Mi\n          limits:\n            memory: %s\n' $2; }
catalog; mkdir cache; app 1.0.0 1024Mi > cache/app.yaml; release v1.0.0
if trigger; then app 1.0.1 256Mi; else app 1.0.1 768Mi; fi > cache/app.yaml; release v1.0.1
team; quietly get "$URL/cache@v1.0.0" cache; sed -i s/128Mi/512Mi/ cache/app.yaml; save start
record $PKG update cache@v1.0.1 --commit; status=$?
git show HEAD:cache/app.yaml > "$W/stored" || die show
grep -q 512Mi "$W/stored" || fault "the team's request is lost"
grep -q 256Mi "$W/stored" && fault "exit $status, and the commit requests 512Mi under a limit of 256Mi"
grep -q cache:1.0.1 "$W/stored" && exit 0
trigger || fault "a working update is not committed"
[ $status != 0 ] || fault "nothing is committed, but the exit code is 0"
exit 0
