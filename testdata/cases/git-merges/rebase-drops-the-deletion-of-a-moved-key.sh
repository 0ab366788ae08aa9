#!/bin/bash
# A user expects: a key that I deleted from a ConfigMap stays deleted when I rebase onto an update that moved it to a
# ConfigMap in another file, or the rebase stops. Git without the driver stops with a conflict.
# CONTROL=1 leaves out the trigger: the driver.
. "$(dirname "$0")/../prelude.sh" || exit 2
config() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n' "$1"; }
own() { printf '  host: main\n  region: north\n  zone: east\n  pool: small\n'; }
store() { printf '  bucket: uploads\n  publicRead: everyone\n  retention: 30d\n'; }
upstream; cd app; mkdir files; { config files; own; store; } > files/config.yaml; release v1.0.0
{ config files; own; } > files/config.yaml; { config store; store; } > files/store.yaml; release v1.0.1
cd "$W"; team; quietly get "$U/app.git/files@v1.0.0" files; trigger && quietly git enable; save get
git switch -qc private; sed -i '/publicRead/d' files/config.yaml; save "Uploads are private"
git switch -q main; quietly update files@v1.0.1; save update; git switch -q private
record git rebase main || exit 0
git grep -q publicRead HEAD -- files && fault "the rebase succeeds, drops my commit, and the key is back"
exit 0
