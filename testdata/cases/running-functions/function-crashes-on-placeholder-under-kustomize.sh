#!/bin/bash
# A user expects: an upstream file with a placeholder such as `{{SIZE}}` does not crash the function.
. "$(dirname "$0")/../prelude.sh" || exit 2
U=https://git.example.com/acme/app.git/deploy
upstream
cm() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n  size: %s\n' $1 $2 > app/deploy/$1.yaml; }
cm b x; trigger && cm b '{{SIZE}}'; cm a small; release v1.0.0; cm a large; release v1.1.0
team; must get $U@v1.0.0 app; cd app; rm b.yaml
printf 'resources: [a.yaml, Kptfile]\ntransformers: [u.yaml]\n' > kustomization.yaml; printf '#!/bin/sh\nexec %s fn\n' "$PKG" > fn; chmod +x fn
printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: PackageUpdate\nmetadata:\n  name: u\n  annotations:\n    config.kubernetes.io/function: "exec: {path: ./fn}"\nspec:\n  ref: v1.1.0\n' > u.yaml
kustomize build --enable-alpha-plugins --enable-exec > "$W/out" 2>&1 || fault "the function crashes"
exit 0
