#!/bin/bash
# A user expects: a patch masks a key that was decrypted in place, omits no file, and applies only with `--show-secrets`.
. "$(dirname "$0")/../prelude.sh" || exit 2
need sops age-keygen
upstream; map web 'mode: fast' 'licence: none' > app/deploy/web.yaml; map db 'size: small' > app/deploy/db.yaml; release v1.0.0
sed -i 's/fast/faster/; s/small/large/' app/deploy/*.yaml; release v1.0.1
get v1.0.0; sed -i 's/none/larkspur/' app/web.yaml; cp app/web.yaml "$W/plain"
age-keygen -o "$W/key" 2> /dev/null || die key
sops --encrypt --in-place --age "$(age-keygen -y "$W/key")" --encrypted-regex '^licence$' app/web.yaml || die sops
save encrypt; cp "$W/plain" app/web.yaml
for form in text json markdown html patches diff; do
  must diff app -o $form; says licence
  grep -q larkspur "$W/out" && fault "diff -o $form shows the key"
done
$PKG update app@v1.0.1 --dry-run -o diff > "$W/out" 2> /dev/null; says 'mode: faster'; says 'size: large'
grep -q larkspur "$W/out" && fault "the patch shows the key"
git apply "$W/out" 2> /dev/null && fault "the masked patch applies"
$PKG update app@v1.0.1 --dry-run -o diff --show-secrets > "$W/out" && git apply "$W/out" || fault "the whole patch does not apply"
has app/web.yaml 'mode: faster'; has app/web.yaml larkspur; updated app v1.0.1
exit 0
