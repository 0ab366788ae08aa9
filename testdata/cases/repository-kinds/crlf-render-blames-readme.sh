#!/bin/bash
# A user expects: in a CRLF checkout with an ignored .env, `update --render` does not call an unedited README overwritten.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; kptfile_with_setters > app/deploy/Kptfile; map setters 'size: small' > app/deploy/setters.yaml
map web 'size: small # kpt-set: ${size}' > app/deploy/web.yaml; echo old > app/deploy/README.md
release v1.0.0
echo new > app/deploy/README.md; release v1.0.1
team; trigger && git config core.autocrlf true; get_app v1.0.0
rm -r app; git checkout -q app  # as in a fresh clone
echo .env > .gitignore; echo PASSWORD=Blue-Kettle-47 > app/.env
perl -pi -e 's/small/large/' app/setters.yaml; quietly render app; save render
must update app@v1.0.1 --render; has app/README.md new
grep -q 'README.md.*the pipeline' "$W/out" && fault "nobody edited the README"
exit 0
