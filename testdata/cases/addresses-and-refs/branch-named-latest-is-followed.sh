#!/bin/bash
# A user expects: a package that follows a branch named latest stays on it, although upstream has version tags.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; map web 'size: small' > app/deploy/web.yaml; release v1.0.0
on_latest() { map web "size: $1" > "$W/app/deploy/web.yaml"; (cd "$W/app" && git checkout -qB latest && save "$1") || die branch; }
on_latest medium; get latest; has app/web.yaml medium
must get $U/app.git/deploy@main edited; perl -pi -e '$done ||= s/ref: main/ref: latest/' edited/Kptfile; save follow
on_latest large
must update app@latest; has app/web.yaml large
must update edited; has edited/web.yaml large
