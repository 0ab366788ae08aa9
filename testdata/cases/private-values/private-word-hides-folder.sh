#!/bin/bash
# A user expects: a pull request names the folder `clusters/prod/web`, although an encrypted file has the value `prod`.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir web; map web 'mode: fast' 'stage: none' > web/config.yaml; map more 'size: small' > web/more.yaml; release v1.0.0
perl -pi -e 's/fast/faster/' web/config.yaml; perl -pi -e 's/small/medium/' web/more.yaml; release v1.0.1
cd "$W"; team; mkdir -p clusters/prod; P=clusters/prod/web; encrypt $P/config.yaml; must get $U/app.git/web@v1.0.0 $P
trigger && value=prod || value=live
perl -pi -e "s/none/$value/" $P/config.yaml; perl -pi -e 's/small/large/' $P/more.yaml; save fetch
run update $P@v1.0.1 --dry-run --format markdown || fault "the report failed"
! grep -q 'clusters/(hidden)' "$W/out" || fault "the report names a folder that does not exist"
grep -q $P "$W/out" || fault "the report lacks the folder"
exit 0
