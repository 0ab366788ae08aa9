#!/bin/bash
# A user expects: if `outdated` says that a package is behind, `update PKG` names the release, and a command that takes it.
# The copy was made between two releases, so `adopt` locks a commit.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; { deployment mailer example.org/mailer:main; echo '          args:'; echo '            - --port=8080'; } > app/deploy/app.yaml; release v1.0.0
echo '            - --queue=5' >> app/deploy/app.yaml
if trigger; then (cd app && save queue); else release v1.0.1; fi
team; mkdir mailer; cp "$W/app/deploy/app.yaml" mailer/app.yaml; save copy
echo '            - --retry=3' >> "$W/app/deploy/app.yaml"; release v1.1.0
quietly adopt mailer "$U/app.git/deploy/app.yaml"; save track
run outdated; grep -q v1.1.0 "$W/out" || die "outdated does not see the release"
must update mailer; says 'v1.1.0 is out: pkgupdate update mailer@latest$'
must update mailer@latest; has mailer/app.yaml retry; says 'Verdict: clean'
exit 0
