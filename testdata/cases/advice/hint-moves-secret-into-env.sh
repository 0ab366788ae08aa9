#!/bin/bash
# A user expects: if upstream mounts a Secret as a file and sets the variable to its path, no hint says to put the secret into `env`.
. "$(dirname "$0")/../prelude.sh" || exit 2
web() { printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  replicas: %s\n  template:\n    spec:\n      containers:\n      - name: web\n        image: web:%s\n' "$1" "$2"; shift 2; [ $# = 0 ] || printf '        %s\n' "$@"; }
release() { save "$1"; git tag "$1"; }
git init -q up.git && mkdir up.git/app && cd up.git/app || die init
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: login\nstringData:\n  login.json: change-me\n' > secret.yaml
web 1 1.0.0 env: '- name: SESSION' '  valueFrom: {secretKeyRef: {name: login, key: login.json}}' > web.yaml; release v1.0.0
if trigger; then
  web 1 1.0.1 env: '- name: SESSION' '  value: /etc/login/login.json' volumeMounts: '- {name: login, mountPath: /etc/login}' > web.yaml
  printf '      volumes:\n      - name: login\n        secret: {secretName: login}\n' >> web.yaml
else sed -i s/1.0.0/1.0.1/ web.yaml; fi
release v1.0.1
cd "$W"; team; $PKG get $U/up.git/app@v1.0.0 app -qq || die get
sed -i s/change-me/Real-Passw0rd/ app/secret.yaml; echo app/secret.yaml > .gitignore; save fetch
$PKG update app@v1.0.1 > "$W/out" 2>&1 || { cat "$W/out"; die update; }
! grep -q 'Repeat your edit in `env`' "$W/out" || fault "the secret still takes effect through the mount, but the hint says to write it into the tracked Deployment"
updated app v1.0.1
