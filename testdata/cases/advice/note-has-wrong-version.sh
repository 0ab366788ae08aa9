#!/bin/bash
# A user expects: a warning from upstream's notes carries the version that it belongs to.
# Here each minor version has its own file, whose first heading is "Release notes for vX".
. "$(dirname "$0")/../prelude.sh" || exit 2
notes() { printf '# Release notes for v%s\n\n[Documentation](https://docs.example.com)\n\n' "$1"; trigger && printf '# Changelog since v%s\n\n' "$2"; printf '## Breaking Changes\n\n- %s\n' "$3"; }
ship() { deployment web "registry.example.com/web:$1" > app/deploy/web.yaml; release "v$1"; }
upstream; mkdir app/CHANGELOG; ship 1.0.0
notes 2.0.0 1.0.0 'The flag --apple is removed.' > app/CHANGELOG/CHANGELOG-2.0.md; ship 2.0.0
notes 3.0.0 2.0.0 'The flag --pear is removed.' > app/CHANGELOG/CHANGELOG-3.0.md; ship 3.0.0
get v1.0.0
must update app@v3.0.0
says '2\.0\.0: .*apple'
says '3\.0\.0: .*pear'
