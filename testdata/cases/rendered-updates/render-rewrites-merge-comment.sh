#!/bin/bash
# A user expects: `# kpt-merge:` keeps upstream's name after `update --render`, so that kpt still
# finds the resource. Here a parent's setter names a resource of a subpackage that gains a setter.
. "$(dirname "$0")/../prelude.sh" || exit 2
URL=https://git.example.com/acme/catalog.git
release() { save "$1"; git tag "$1" || die "tag $1"; }
catalog() { mkdir -p "$W/catalog.git" && cd "$W/catalog.git" && git init -q || die init; }
team() { mkdir -p "$W/team" && cd "$W/team" && git init -q || die init; }
kptfile() { printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: %s\npipeline:\n  mutators:\n  - image: gcr.io/kpt-fn/apply-setters:v0.2\n    configPath: setters.yaml\n' "$1"; }
setters() { printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: setters\n  annotations:\n    config.kubernetes.io/local-config: "true"\ndata:\n  name: %s\n' "$1"; }
db() { printf 'apiVersion: sql.cnrm.cloud.google.com/v1beta1\nkind: SQLInstance\nmetadata:\n  name: example # kpt-set: ${name}\n  namespace: infra\nspec:\n  region: north\n  tier: %s\n' "$1"; }
catalog; mkdir db stack
kptfile db > db/Kptfile; setters sample > db/setters.yaml; db small > db/db.yaml; save db
kptfile stack > stack/Kptfile; setters example > stack/setters.yaml
quietly get $URL/db@main stack/db; release v1.0.0
team; quietly get $URL/stack@v1.0.0 stack
setters blue > stack/setters.yaml; save get; quietly render stack; save render
cd "$W/catalog.git"; db large > db/db.yaml; trigger && echo '  zone: a' >> db/setters.yaml; release v1.0.1
cd "$W/team"; record $PKG update stack@v1.0.1 --render
lines stack/db/db.yaml | grep -q 'kpt-merge: infra/example$' || fault "upstream still calls it example, but: $(grep kpt-merge stack/db/db.yaml)"
exit 0
