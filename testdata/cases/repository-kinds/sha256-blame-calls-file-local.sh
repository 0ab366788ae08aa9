#!/bin/bash
# A user expects: `blame` gives the same origins in a SHA-256 repository, also for a file that is not YAML.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; for n in 0 1; do map web "key: value$n" > app/deploy/web.yaml; echo "echo $n" > app/deploy/run.sh; release v1.$n.0; done
for format in sha1 sha256; do
  git init -q --object-format=$format "$W/$format" && cd "$W/$format" || die init
  get_app v1.0.0; must update app@v1.1.0 --commit
  must blame app run.sh -o json; says run.sh
  grep '"source"' "$W/out" > "$W/$format.sources" || die "no sources"
done
cmp "$W/sha1.sources" "$W/sha256.sources" || fault "the origins differ"
exit 0
