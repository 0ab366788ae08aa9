#!/bin/bash
# A user expects: reports and commit messages hide a password that follows `-a` of redis-cli or `-p` of sshpass, as they do after `--password`.
# The team replaced upstream's placeholders, and upstream changes both commands.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
ONE=Rk4vNp82XqLs; TWO=Hd7mWc35YtBe; if trigger; then A=-a P=-p; else A=--password P=--password; fi
app() { workload_at Deployment cache; printf '        command: [sh, -c, "sshpass %s change-me sftp -b /plan %s"]\n        livenessProbe:\n          exec:\n            command: [sh, -c, "redis-cli %s change-me-too %s"]\n' $P "$1" $A "$2"; }
catalog; mkdir cache; app files.example.org ping > cache/app.yaml; release v1.0.0; app store.example.org '--no-auth-warning ping' > cache/app.yaml; release v1.0.1
team; quietly get "$URL/cache@v1.0.0" cache; sed -i "s/change-me-too/$ONE/; s/change-me/$TWO/" cache/app.yaml; save start
shown=; look() { grep -e $ONE -e $TWO >> "$W/out" && shown="$shown $1"; }
for format in text markdown json; do $PKG update cache@v1.0.1 --dry-run --format $format > "$W/report" 2>&1 < /dev/null || die "no $format report"; look $format < "$W/report"; done
$PKG update cache@v1.0.1 --commit > /dev/null 2>&1 < /dev/null; look message < <(git log --format=%B)
[ -z "$shown" ] || fault "a password is shown by:$shown"
exit 0
