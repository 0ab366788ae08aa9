# Helpers for the scripts that count the connections of an update.
# A script reads this file after the prelude.

SSH_URL=ssh://git.example.com/acme/app.git
# A stand-in for ssh serves the repository from this folder, and logs each connection. Its pause lets concurrent ones overlap.
cat > connect <<EOF
#!/bin/bash
echo 1 >> "$W/connections"; sleep 0.5
git upload-pack "$W/app"
echo -1 >> "$W/connections"
EOF
chmod +x connect; export GIT_SSH_COMMAND=$W/connect GIT_SSH_VARIANT=ssh
in_a_row() { awk '$1 > 0 && !open { n++ } { open += $1 } END { print n + 0 }' "$W/connections"; }
version() { mkdir -p shop; printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: shop\ndata:\n  mode: %s\n' "$1" > shop/settings.yaml; }
# update ARGS: count only the connections of this update.
update() { : > "$W/connections"; run update "$@" || fault "the update fails"; }
