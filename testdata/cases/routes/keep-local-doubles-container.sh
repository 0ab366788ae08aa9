#!/bin/bash
# A user expects: a doubled container needs a review, whichever option keeps the old one.
. "$(dirname "$0")/../prelude.sh" || exit 2
pod() {
  cat <<END
apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      containers:
      - name: $1
        image: example.com/web:$2
        ports:
        - containerPort: 8080
        env:
        - name: PORT
          value: "8080"
        - name: LEVEL
          value: info
        - name: THEME
          value: light
        resources:
          requests:
            memory: 64Mi
END
}
name=site; trigger && name=website
upstream; pod site 1.0.0 > app/deploy/web.yaml; release v1.0.0
{ pod $name 1.0.1; echo '        workingDir: /srv'; } > app/deploy/web.yaml; release v1.0.1
get v1.0.0; sed -i.bak 's/value: info/value: warn/' app/web.yaml; rm app/*.bak; save edit
for option in --keep-local --on-conflict=local '--protect=Deployment/web:spec.template.spec.containers[name=site]'; do
  must update app@v1.0.1 "$option"; updated app v1.0.1
  has app/web.yaml 'value: warn'
  [ "$(grep -c 'image:' app/web.yaml)" = 1 ] || says 'both will run'
  quietly undo app
done
exit 0
