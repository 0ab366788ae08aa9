#!/bin/bash
# A user expects: `setup` does not silently commit files that stop Flux. Flux deploys the repository's root, and any
# .sourceignore ends its default of skipping .github. Flux fails: missing Resource metadata.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/flux/helpers.bash"
upstream; web 1.0.0 > web.yaml; release v1.0.0
fetch; flux ./ > clusters/web.yaml; git remote add origin https://git.example.com/acme/team.git
trigger && echo '*.md' > .sourceignore; save start
record $PKG setup --host github --install-from git+https://git.example.com/acme/tool.git@v1 || fault "the command failed"
[ -d .github/workflows ] || die 'no workflows'
[ -f .sourceignore ] && ! grep -q github .sourceignore && ! grep -qi -e flux -e sourceignore "$W/out" && fault 'Flux now reads the workflows as manifests, and nothing says so'
exit 0
