#!/bin/bash
# One branch patches a resource in an overlay; the other takes an update that removes it.
# `update` asks for a review (undeployed). The merge must mention it too.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kustomize
upstream
map web 'a: b' > app/deploy/web.yaml
map extra 'level: info' > app/deploy/extra.yaml
echo 'resources: [web.yaml, extra.yaml]' > app/deploy/kustomization.yaml
release v1.0.0
rm app/deploy/extra.yaml
echo 'resources: [web.yaml]' > app/deploy/kustomization.yaml
release v1.0.1
get_with_driver v1.0.0
mkdir prod && echo 'resources: [../app]' > prod/kustomization.yaml && save overlay
git switch -qc update && quietly update app@v1.0.1 --commit
git switch -q main
cat >> prod/kustomization.yaml <<'END'
patches:
- target: {kind: ConfigMap, name: extra}
  patch: |
    - {op: replace, path: /data/level, value: debug}
END
save patch
must update app@v1.0.1 --dry-run
grep -q 'Verdict: review' "$W/out" || die "update does not object either"
git branch patch

# warns BRANCH GIT_COMMAND...: on a copy of the branch, the command succeeds with the warning.
warns() {
  git switch -qC trial "$1" && shift && : > "$W/out"
  record git "$@" || fault "git $* is blocked"
  says 'warning: undeployed: .*ConfigMap.*extra'
}
warns patch merge update
must check --build
says 'needs a review: .*ConfigMap.*extra'
warns update rebase patch
