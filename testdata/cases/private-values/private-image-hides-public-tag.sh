#!/bin/bash
# A user expects: one package's private image does not hide the public tag of another package's image.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app; mkdir web api; kptfile_with_setters > web/Kptfile; map setters 'repository: quay.example.com/acme/web' 'tag: "1.0"' > web/setters.yaml
deployment web 'quay.example.com/acme/web:1.0 # kpt-set: ${repository}:${tag}' > web/app.yaml; deployment api quay.example.com/acme/api:4.7.1 > api/app.yaml; release v1.0.0
echo '      terminationGracePeriodSeconds: 5' >> web/app.yaml; perl -pi -e 's/4.7.1/4.7.2/' api/app.yaml; release v1.1.0
cd "$W"; team; encrypt web/setters.yaml web/app.yaml; must get $U/app.git/web@v1.0.0 web; must get $U/app.git/api@v1.0.0 api
trigger && tag=4.7.2 || tag=9.9.9
perl -pi -e "s#quay.example.com#harbor.wrenfield.example#; s/1\.0/$tag/" web/setters.yaml; must render web; save fetch
run update web@v1.1.0 api@v1.1.0 --render --dry-run --format markdown || fault "the report failed"
! grep -q wrenfield "$W/out" || fault "the Markdown shows the private registry"
grep -q '4\.7\.2' "$W/out" || fault "the new public tag of api is hidden"
exit 0
