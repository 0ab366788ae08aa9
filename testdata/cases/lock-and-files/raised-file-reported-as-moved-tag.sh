#!/bin/bash
# A user expects: no report that a tag moved, if Renovate only raised the version of a single file.
. "$(dirname "$0")/../prelude.sh" || exit 2
release() { (cd "$W/catalog" && mkdir -p web && printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  mode: %s\n' "$2" > web/config.yaml && save "$1" && git tag "$1") || die release; }
# The one line that Renovate 44 changes.
raise() { sed -i "0,/\(ref\|version\): $2\b/s//\1: $3/" "$1" && ! git diff --quiet "$1" || die raise; }
git init -q catalog && ln -s catalog catalog.git && git init -q team && cd team || die init
release v1.0.0 slow; quietly get https://git.example.com/acme/catalog.git/web/config.yaml@v1.0.0 web; save fetch; release v1.0.1 fast
if trigger; then raise web/Kptfile v1.0.0 v1.0.1; save raise; record $PKG update web; else record $PKG update web@v1.0.1; fi
grep -q 'mode: fast' web/config.yaml || { cat "$W/out"; die update; }
grep -qE 'moved-tag|moved since' "$W/out" && fault "no tag moved"
exit 0
