#!/bin/bash
# A user expects: `--commit` refuses a password in an uncommitted edit of a values file.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
mkdir -p gate/templates repo
package() { printf 'apiVersion: v2\nname: gate\nversion: %s\n' "$1" > gate/Chart.yaml; helm package gate -d repo > /dev/null || die package; }
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: gate\nstringData:\n  password: {{ .Values.password | default "" | quote }}\n' > gate/templates/secret.yaml; package 1.0.0; serve_charts
team; echo 'size: 1' > values.yaml; $PKG get --chart "$REPO/gate@1.0.0" gate --values values.yaml -q || die get; save get
F=values.yaml; A=; trigger || { F=new.yaml; A='--values values.yaml --values new.yaml'; }
echo 'password: k8Vq2LxT9mWz4RbN7pYc' >> $F; run update gate $A --commit -q
! git grep k8Vq2 HEAD || fault "a password that Git did not have was committed"
refused secret-in-commit
