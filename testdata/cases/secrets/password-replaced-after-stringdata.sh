#!/bin/bash
# A user expects: a generated password stays the same if the next release only moves it from a Secret's data to its
# stringData, with the same key. A database that was initialised with it would lock the application out.
. "$(dirname "$0")/../prelude.sh" || exit 2
team
secret() { local word; word=$(od -An -N12 -tx1 /dev/urandom | tr -d ' ')
  printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\n  labels:\n    release: %s\n' "$2"
  if [ "$1" = data ]; then printf 'data:\n  DB_PASSWORD: %s\n' "$(printf %s "$word" | base64)"; else printf 'stringData:\n  DB_PASSWORD: "x%s"\n' "${word#?}"; fi; }
password() { local text; text=$(sed -n 's/^  DB_PASSWORD: //p' db/*.yaml | tr -d \"); if grep -q '^data:' db/*.yaml; then printf %s "$text" | base64 -d; else printf %s "$text"; fi; }
for run in a b; do mkdir "$W/1$run" "$W/2$run"; secret data one > "$W/1$run/secret.yaml"
  secret "$(trigger && echo stringData || echo data)" two > "$W/2$run/secret.yaml"; done
must get --from "$W/1a" --from "$W/1b" db@v1.0.0; save get; before=$(password); [ -n "$before" ] || die "no password"
run update db@v1.0.1 --from "$W/2a" --from "$W/2b" || fault "the update fails"
grep -q 'release: two' db/*.yaml || fault "the update was not applied"
[ "$(password)" = "$before" ] || fault "the password was replaced"
exit 0
