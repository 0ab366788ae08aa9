#!/bin/bash
# A user expects: these stay clean. Upstream changes only a comment in a file that my overlay copies; it adds a field to a JSON
# file that I rewrote, and that shares only its braces; and it changes the one value that my overlay pins. Needs kustomize.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
ini() { printf '# %s\nmode = %s\nlisten = 8080\nretention = 30d\n' "$@"; }
publish() { { workload Deployment shop shop:$1; printf '      volumes:\n      - name: settings\n        configMap:\n          name: settings\n'; } > shop/app.yaml
  { object v1 ConfigMap settings; printf 'data:\n  LEVEL: %s\n  REGION: north\n  ZONE: one\n  shop.ini: |\n' $2; ini "Written for $1" fast | sed 's/^/    /'
    printf '  users.json: |\n'; printf '    %s\n' '{' "${@:3}" '  "demo": "guest",' '  "sample": "guest",' '  "trial": "guest"' '}'; } > shop/settings.yaml; release v$1; }
upstream; cd app; mkdir shop; printf 'resources:\n- app.yaml\n- settings.yaml\n' > shop/kustomization.yaml; publish 1.0.0 debug; publish 1.0.1 info '  "tour": "guest",'
cd "$W"; team; quietly get "$U/app.git/shop@v1.0.0" shop; mkdir prod; ini 'Written for 1.0.0' slow > prod/shop.ini; printf '{\n  "billing": "clerk"\n}\n' > prod/users.json
printf 'resources:\n- ../shop\nconfigMapGenerator:\n- name: settings\n  behavior: merge\n  literals: [LEVEL=debug]\n  files: [shop.ini, users.json]\n' > prod/kustomization.yaml; save ours
run update shop@v1.0.1 --fail-on-review || fault "the update stops"
kustomize build prod > "$W/built" || fault "the build fails"
grep -q 'mode = slow' "$W/built" && grep -q 'LEVEL: debug' "$W/built" && grep -q shop:1.0.1 "$W/built" || fault "a value or the image is wrong"
exit 0
