#!/bin/bash
# A user expects: the base masks a key from a values file that is held back for its password.
. "$(dirname "$0")/../prelude.sh" || exit 2
need helm
mkdir -p gate/templates repo
package() { printf 'apiVersion: v2\nname: gate\nversion: %s\n' "$1" > gate/Chart.yaml; helm package gate -d repo > /dev/null || die package; }
printf 'apiVersion: v1\nkind: Pod\nmetadata:\n  name: gate\nspec:\n  containers:\n  - name: gate\n    image: gate:1\n    env: {{ toYaml .Values.env | nindent 4 }}\n' > gate/templates/pod.yaml; package 1.0.0; serve_charts
team; save init
printf 'env:\n- {name: DB_PASSWORD, value: h3Jd8sKq0PzX}\n- {name: APP_KEY, value: k8Vq2LxT9mWz4RbN7pYc5GfA}\n' > values.yaml
trigger || echo values.yaml > .gitignore
$PKG get --chart "$REPO/gate@1.0.0" gate --values values.yaml > ../out 2>&1 || die get; cat ../out
printf 'values.yaml\npod.yaml\n' > .gitignore
sed -n 's/^next: \(git add.*\)/\1/p' ../out | bash
! git grep k8Vq2 HEAD || fault "the key of two ignored files was committed"
committed gate/.pkgupdate-base
