#!/bin/bash
# A user expects: `--keep-local` does not call the old program with new flags clean.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; deployment web acme/web:1.0.0 > app/deploy/web.yaml; release v1.0.0
{ deployment web acme/web:1.0.1; echo '          args: [--new-flag]'; } > app/deploy/web.yaml; release v1.0.1
get v1.0.0
trigger && perl -pi -e 's#acme/web#mirror.example.org/acme/web#' app/web.yaml; save mirror
must update app@v1.0.1 --keep-local; has app/web.yaml new-flag
clean && has app/web.yaml web:1.0.1
exit 0
