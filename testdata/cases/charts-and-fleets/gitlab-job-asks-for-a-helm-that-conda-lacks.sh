#!/bin/bash
# A user expects: the GitLab jobs that `setup` writes can install their programs.
# The team renders a chart with Helm 3.22. conda-forge's builds of Helm 3 end at 3.19, so a job that asks it for
# `kubernetes-helm=3.22` fails before pkgupdate starts. Any other way to get Helm is right, and so is a refusal.
# A wrapper makes the installed Helm report that version.
# CONTROL=1 reports 3.19.0.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need helm
# A chart repository on loopback, with the chart `cache` in two versions.
mkdir -p served cache/templates; workload Deployment cache | sed 's|:1.0.0|:{{ .Chart.Version }}|' > cache/templates/deployment.yaml
for v in 2.0.0 2.0.1; do printf 'apiVersion: v2\nname: cache\nversion: %s\n' $v > cache/Chart.yaml; helm package cache -d served > log 2>&1 || die "helm package"; done
python3 -u -m http.server --bind 127.0.0.1 --directory served 0 > server.log 2>&1 & S=$!
for _ in $(seq 100); do grep -q port server.log && break; sleep 0.1; done
CHARTS=http://127.0.0.1:$(sed -n 's/.* port \([0-9]*\).*/\1/p' server.log)
{ helm repo index served --url "$CHARTS" && helm repo add acme "$CHARTS"; } > log 2>&1 || die "the chart repository"
mkdir bin; if trigger; then reported=v3.22.2; else reported=v3.19.0; fi
printf '#!/bin/sh\n[ "$1" = version ] && { printf %s; exit; }\nexec "%s" "$@"\n' $reported "$(command -v helm)" > bin/helm; chmod +x bin/helm; PATH=$W/bin:$PATH
team; git remote add origin https://gitlab.example.com/acme/team.git; quietly get --chart "$CHARTS/cache@2.0.0" cache; save copy
record $PKG setup --host gitlab --install-from git+https://git.example.com/tools/pkgupdate.git@v1.1.0; status=$?
[ $status = 0 ] || { trigger && grep -qi helm "$W/out" && exit 0; fault "setup fails"; }
grep -rqE --exclude-dir=.git 'kubernetes-helm==?3\.2[0-9]' . && fault "the job asks conda-forge for a Helm that it never built"
grep -rq --exclude-dir=.git --exclude-dir=cache helm . || fault "no job installs Helm"
exit 0
