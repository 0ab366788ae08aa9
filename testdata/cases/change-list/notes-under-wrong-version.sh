#!/bin/bash
# Upstream keeps one changelog for each minor version. A warning of 2.0.0 must not be shown as 2.1.0's.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
mkdir app/CHANGELOG
notes() { printf '# Release notes for v%s.0\n\n[Manual](https://example.org)\n\n# Changelog since v%s.0\n\n## %s\n\n- %s\n' "$@" > "app/CHANGELOG/CHANGELOG-$1.md"; }
map web 'level: one' > app/deploy/web.yaml
release v0.9.0
release v1.0.0
map web 'level: two' > app/deploy/web.yaml
notes 2.0 1.0 'Urgent Upgrade Notes' 'The queue must be drained before the upgrade.'
release v2.0.0
map web 'level: three' > app/deploy/web.yaml
notes 2.1 2.0 'Features' 'Adds a blue theme.'
release v2.1.0
get v0.9.0
must update app@v2.1.0
says 'queue must be drained'
says '2\.0\.0: The queue'
