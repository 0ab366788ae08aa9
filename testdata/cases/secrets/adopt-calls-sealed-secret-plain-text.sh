#!/bin/bash
# A user expects: `adopt` takes no SealedSecret or ExternalSecret for a password.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
U=https://git.example.com/acme/app.git/deploy
deployment() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n  selector:\n    matchLabels: {app: %s}\n  template:\n    metadata:\n      labels: {app: %s}\n    spec:\n      containers:\n      - name: main\n        image: %b\n' $1 $1 $1 "$2"; }
export SOPS_DISABLE_VERSION_CHECK=1; export SOPS_AGE_RECIPIENTS=age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj
export SOPS_AGE_KEY=AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX # 32 times 0x42; it protects nothing
encrypt() { sops -e -i --encrypted-regex '^(data|stringData)$' "$1" || die sops; }
mkdir -p c/templates repo; printf 'apiVersion: v2\nname: c\nversion: 1.0.0\n' > c/Chart.yaml
deployment web web:1 > app/deploy/web.yaml; release v1.0.0; team; save start; cp -r ../app/deploy app
if trigger; then
printf 'apiVersion: bitnami.com/v1alpha1\nkind: SealedSecret\nmetadata:\n  name: s\nspec:\n  encryptedData:\n    password: AgB%s\n' $(head -c 540 /dev/urandom | base64 -w0 | cut -c4-) > app/sealed.yaml
printf 'apiVersion: external-secrets.io/v1\nkind: ExternalSecret\nmetadata:\n  name: e\nspec:\n  target:\n    template:\n      data:\n        password: "{{ .pw }}"\n' > app/external.yaml
fi
must adopt app $U
grep -q 'next: git add' ../out || fault "adopt advises to encrypt a SealedSecret and an ExternalSecret, and no commit"
exit 0
