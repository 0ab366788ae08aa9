#!/bin/bash
# Upstream adds a Secret whose name has a Flux variable, and a Deployment that reads it.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
cat > app/deploy/web.yaml <<'END'
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  template:
    spec:
      containers:
      - name: web
        image: web:1
END
release v1.0.0
printf '        envFrom:\n        - secretRef:\n            name: ${APP:=web}-config\n' >> app/deploy/web.yaml
printf 'apiVersion: v1\nkind: Secret\nmetadata: # kpt-merge: /${APP:=web}-config\n  name: ${APP:=web}-config\n' > app/deploy/secret.yaml
release v2.0.0
get v1.0.0
must update app@v2.0.0
! grep -q 'now needs the Secret' "$W/out" || fault "the report denies that the update adds the Secret"
has app/secret.yaml "kind: Secret"
