#!/bin/bash
# What must hold: a changed schema in crds/ needs no review if the release never installs that folder (install.crds: Skip),
# if a Flux Kustomization of this repository or a hook of the chart applies it, or if no user of the chart is known. Needs helm.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
catalog; mkdir -p relay/templates relay/crds; chart relay 1.0.0 3.4.0; echo 'port: 25' > relay/values.yaml
workload Deployment relay > relay/templates/deployment.yaml; crd Route routes target > relay/crds/route.yaml; echo 'crdHook: false' >> relay/values.yaml
hook='  annotations:\n    helm.sh/hook: pre-install,pre-upgrade\n'
{ printf "{{- if .Values.crdHook }}\napiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay-crds\n${hook}"
  printf 'data:\n  route.yaml: |\n    {{- .Files.Get "crds/route.yaml" | nindent 4 }}\n---\n'
  printf "apiVersion: batch/v1\nkind: Job\nmetadata:\n  name: relay-crds\n${hook}"
  printf 'spec:\n  template:\n    spec:\n      restartPolicy: Never\n      volumes:\n      - {name: crds, configMap: {name: relay-crds}}\n      containers:\n      - name: apply\n        image: example.org/kubectl:1.32.0\n        args: [apply, --server-side, -f, /crds]\n        volumeMounts:\n        - {name: crds, mountPath: /crds}\n{{- end }}\n'; } > relay/templates/hook.yaml; release v1.0.0
chart relay 1.0.1 3.4.0; crd Route routes target encryption > relay/crds/route.yaml; release v1.0.1
skipping() { helm_release relay '' '  install:\n    crds: Skip\n  upgrade:\n    crds: Skip\n'; }
applied_apart() { helm_release relay; printf 'apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata:\n  name: relay-crds\n  namespace: flux-system\nspec:\n  interval: 10m\n  path: ./relay/crds\n  prune: false\n  sourceRef:\n    kind: GitRepository\n    name: flux-system\n' > clusters/prod/crds.yaml; }
by_hook() { helm_release relay '' '  values:\n    crdHook: true\n'; }
no_user() { :; }
for setup in skipping applied_apart by_hook no_user; do
  cd "$W" && rm -rf team; team; quietly get "$URL/relay@v1.0.0" relay; $setup; save get
  record $PKG update relay@v1.0.1 --fail-on-review || fault "the update stops: $setup"
done
exit 0
