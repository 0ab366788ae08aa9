#!/bin/bash
# A user expects: a review if an update of a subpackage leaves its parent's step unrun, also in a fleet.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\n' > app/deploy/Kptfile
resource() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\n  namespace: example\ndata:\n  level: info\n' $1; }
resource web > app/deploy/web.yaml; release v1.0.0
resource cache > app/deploy/cache.yaml; release v1.0.1
team; mkdir site
cat > site/Kptfile <<END
apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: site
pipeline:
  mutators:
    - image: gcr.io/kpt-fn/set-labels:v0.1.5
      configMap:
        team: blue
END
quietly get $U/app.git/deploy@v1.0.0 site/app
quietly render site; save get
has site/app/web.yaml 'team: blue'
git clone -q --bare . ../member.git || die clone
must update site/app@v1.0.1 --render
says 'render-pending'; says 'Verdict: review'; says 'pkgupdate render site/app/\.\.`'
quietly render site/app/..
has site/app/cache.yaml 'team: blue'
cd ..
cat > fleet.yaml <<END
apiVersion: pkgupdate.dev/v1alpha1
kind: Fleet
repositories: [{url: $U/member.git}]
groups:
- {name: all, target: v1.0.1}
END
must fleet update --dry-run --format json
says 'render-pending'
