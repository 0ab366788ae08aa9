#!/bin/bash
# A user expects: the team chose version 15.4.0 of the database, where upstream had 14.9.0. When upstream goes on
# to 16.1.0, that is still a question: the team's data needs a migration.
. "$(dirname "$0")/../prelude.sh" || exit 2
manifest() { workload StatefulSet shop | sed "s/:1.0.0/:v$1/"; printf '      - name: database\n        image: example.org/database:%s\n' "$2"; }
upstream; rmdir app/deploy; cd app; manifest 3.3.0 14.9.0 > shop.yaml; release v3.3.0; manifest 3.4.0 15.4.0 > shop.yaml; release v3.4.0
manifest 3.5.0 16.1.0 > shop.yaml; release v3.5.0
cd "$W"; team; mkdir shop; manifest 3.3.0 15.4.0 > shop/shop.yaml; save copy
quietly adopt shop "$U/app.git/shop.yaml" --original v3.3.0; save adopt; run update shop@v3.5.0 || fault "the update fails"
clean && fault "the update is clean"
exit 0
