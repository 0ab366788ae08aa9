#!/bin/bash
# A user expects: the pull request's text, the bot's log and the commit message show no password that only my team wrote, whichever
# program takes it. Here the program is the image's entrypoint, or is little known. A job's log can have readers who cannot read the code.
# CONTROL=1 leaves out the trigger: the flags are called --password.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
ONE=Rk4vNp82XqLs; TWO=quiet-walrus-lantern; if trigger; then A=-a K=-k; else A=--password K=--password; fi; unset CI GITLAB_CI GITHUB_ACTIONS GITEA_ACTIONS
app() { workload Deployment cache; args $A $1; echo ---; workload Deployment backup; printf '        command: [sh, -c, "vaultsync %s change-me-too %s"]\n' $K $2; }
catalog; mkdir cache; app change-me push > cache/app.yaml; release v1.0.0; app replace-me mirror > cache/app.yaml; release v1.0.1
team; quietly get "$URL/cache@v1.0.0" cache; sed -i "s/change-me-too/$TWO/; s/change-me/$ONE/" cache/app.yaml; save start
git init -q --bare "$W/origin.git" && git remote add origin "$W/origin.git" && git push -q origin main || die push
shown=; look() { grep -e $ONE -e $TWO >> "$W/out" && shown="$shown $1"; }
$PKG update cache@v1.0.1 --dry-run --format markdown > "$W/report" 2>&1 < /dev/null || die "no report"; look markdown < "$W/report"
$PKG bot --branch updates --range latest > "$W/report" 2>&1 < /dev/null || die "the bot fails"; look log < "$W/report"
look message < <(git -C "$W/origin.git" log --all --format=%B)
[ -z "$shown" ] || fault "a password is shown by:$shown"
exit 0
