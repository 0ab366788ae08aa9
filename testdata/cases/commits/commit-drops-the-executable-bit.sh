#!/bin/bash
# A user expects: `update --commit` records upstream's new script as executable, also with core.fileMode=false, which Git sets by
# itself on a Windows drive under WSL. `git merge` does.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
catalog; mkdir shop; workload Deployment shop > shop/app.yaml; release v1.0.0
printf '#!/bin/sh\necho ready\n' > shop/check.sh; chmod +x shop/check.sh; release v1.0.1
team; quietly get "$URL/shop@v1.0.0" shop; save get; trigger && git config core.fileMode false
record $PKG update shop@v1.0.1 --commit || fault "the update fails"
git ls-tree HEAD shop/check.sh | grep -q ^100755 || fault "clean, but the committed script is not executable"
exit 0
