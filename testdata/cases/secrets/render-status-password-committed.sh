#!/bin/bash
# A user expects: if kpt repeats an ignored setter's password in the Kptfile's renderStatus,
# no command commits that Kptfile, or advises adding, committing or stashing it.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
cat > app/deploy/Kptfile <<'END'
apiVersion: kpt.dev/v1
kind: Kptfile
metadata:
  name: app
pipeline:
  mutators:
    - image: gcr.io/kpt-fn/apply-setters:v0.2.0
      configPath: setters.yaml
END
map setters 'password: changeme' > app/deploy/setters.yaml
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\nstringData:\n  password: changeme # kpt-set: ${password}\n' > app/deploy/secret.yaml
map web 'a: "1"' > app/deploy/web.yaml; release v1.0.0
map more 'a: "2"' > app/deploy/more.yaml; release v1.0.1
team
printf 'setters.yaml\nsecret.yaml\n' > .gitignore
get_app v1.0.0
sed -i s/changeme/Xk29-vvQp71z/ app/setters.yaml
quietly render app
save render
trigger && cat >> app/Kptfile <<'END'  # as later `kpt fn render` writes it
status:
  conditions:
    - type: Rendered
      status: "True"
      reason: RenderSuccess
  renderStatus:
    mutationSteps:
      - image: gcr.io/kpt-fn/apply-setters:v0.2.0
        exitCode: 0
        results:
          - message: set field value to "Xk29-vvQp71z"
            field:
              path: stringData.password
            file:
              path: secret.yaml
END
run update app@v1.0.1 --commit
! trigger || says 'Kptfile has secrets: remove them'
trigger || { clean && exit 0; } || fault "a needless stop"
run update app@v1.0.1 --allow-dirty --commit
refused secret-in-commit
run update app@v1.0.1 --allow-dirty
needs_review plain-text-secret
eval "$(sed -n 's/^next: \(git add [^&]*\).*/\1/p' "$W/out")"
! git grep -q --cached Xk29-vvQp71z || fault "the password is in Git's index"
