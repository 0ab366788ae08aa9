#!/bin/bash
# A user expects: an account number that only ignored files have is in no commit message or Markdown.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app/deploy; kptfile_with_setters > Kptfile; map setters 'org: 1' > setters.yaml
map web 'mode: fast' > config.yaml; release v1.0.0
map web 'mode: fast' 'parent: orgs/1 # kpt-set: orgs/${org}' 'limit: "776000"' > config.yaml; release v1.0.1
cd "$W"; team; echo '/app/*.yaml' > .gitignore; get_app v1.0.0
trigger && perl -pi -e 's/org: 1/org: 482133770912/' app/setters.yaml
must diff app --format markdown
! grep -q 482133770912 "$W/out" || fault "the differences show the number"
must update app@v1.0.1 --render --commit
git log -1 > "$W/out"
! grep -q 482133770912 "$W/out" || fault "the commit message shows the number"
says 776000
exit 0
