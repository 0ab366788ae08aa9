#!/bin/bash
# A user expects: a pipeline change that kpt's fast-forward skipped is caught up, also if
# an earlier release changed only a comment in the Kptfile.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\ninfo:\n  description: web\n' > app/deploy/Kptfile
map web 'size: small' > app/deploy/web.yaml; release v0.9.0
trigger && sed -i '1i # Copyright Acme' app/deploy/Kptfile; release v1.0.0
printf 'pipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/set-labels:v0.1.5\n    configMap:\n      tier: web\n' >> app/deploy/Kptfile; release v1.0.1
sed -i s/small/large/ app/deploy/web.yaml; release v1.0.2
team
quietly get $U/app.git/deploy@v1.0.0 app --strategy fast-forward
sed -i "s/^  name: web/&\n  annotations:\n    internal.kpt.dev\/upstream-identifier: '|ConfigMap|default|web'/" app/web.yaml
save get

# Before beta.60.1, kpt's fast-forward changed only the ref and the lock of the Kptfile.
sed -i "s/v1.0.0/v1.0.1/; s/commit: .*/commit: $(git -C "$W/app" rev-parse v1.0.1)/" app/Kptfile
save update
must update app@v1.0.2 --strategy resource-merge
has app/Kptfile set-labels
