#!/bin/bash
# A user expects: every way to update warns of a removed path and of a dropped value in the team's files.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; cd app/deploy; mkdir prod; map web 'mode: live' > prod/web.yaml
printf 'apiVersion: v2\nname: web\nversion: 1.0.0\n' > Chart.yaml; printf 'backup: false\nport: 80\n' > values.yaml; release v1.0.0
mv prod live; echo 'port: 80' > values.yaml; release v1.0.1
cd "$W"; get v1.0.0; quietly get $U/app.git/deploy@v1.0.0 other; mkdir root
printf 'name: root\ndependencies: [{name: web, repository: "file://../app"}]\n' > root/Chart.yaml
printf 'path: app/prod\nweb:\n  backup: true\n' > root/values.yaml; save deploy
git clone -q --bare . "$W/team.git" && git remote add origin $U/team.git && git fetch -q || die origin
warns() { says 'line 1 references `app/prod`'; says 'line 3 has no effect'; }
must update app@v1.0.1 other@v1.0.1 --dry-run -o json; warns
must update app@v1.0.1 --dry-run --strategy force-delete-replace -o json; warns
must plan app@v1.0.1 --format json; warns
must bot app@v1.0.1; warns
cd "$W"; printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: Fleet\nrepositories: [{url: "%s"}]\n' $U/team.git > fleet.yaml
must fleet plan --format=json; says dangling-reference; says stale-override
cd team; must update app@v1.0.1 --walk -o json; warns
exit 0
