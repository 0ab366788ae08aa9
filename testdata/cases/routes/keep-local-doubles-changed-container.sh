#!/bin/bash
# A user expects: `--keep-local` does not call it clean if two versions of one image then run in a pod.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; { deployment web web:1.0.0; echo '          args: [a]'; } > app/deploy/web.yaml; release v1.0.0
{ deployment web web:1.0.1 | sed s/main/server/; printf '          %s\n' 'args: [z]' 'command: [x]' 'workingDir: /x'; } > app/deploy/web.yaml; release v1.0.1
get v1.0.0; sed -i 's/\[a\]/[b]/' app/web.yaml; save edit
must update app@v1.0.1 --keep-local
says 'both will run'
exit 0
