#!/bin/bash
# A user expects: the rules that --remember stores for one adopted file stay with that file.
# The file lies in a folder of unrelated manifests, below which a second package is fetched later.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; mkdir app/mailer
{ map disks 'size: small'; deployment disks example.org/disks:1.0.0; } > app/deploy/disks.yaml
deployment mailer example.org/mailer:1.0.0 > app/mailer/mailer.yaml; release v1.0.0
team; mkdir production; map ours 'a: b' > production/ours.yaml
file=production/disks.yaml; trigger || { mkdir production/disks; file=production/disks/disks.yaml; }
sed 's/^  name: disks$/&\n  annotations:\n    example.org\/pager: storage-team/' "$W/app/deploy/disks.yaml" > $file; save copy
must adopt $file "$U/app.git/deploy/disks.yaml" --remember; save track
grep -rq storage-team --include='pkgupdate.policy*' . || die "no rule was stored"
must get "$U/app.git/mailer@v1.0.0" production/mailer; has production/mailer/mailer.yaml mailer:1.0.0
grep -q storage-team production/mailer/mailer.yaml && fault "the mailer got the annotation of the disks"
exit 0
