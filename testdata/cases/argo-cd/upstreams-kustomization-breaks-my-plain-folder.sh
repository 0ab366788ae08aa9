#!/bin/bash
# A user expects: Argo CD applies the team's copy as a plain directory. A release adds a kustomization that only
# lists the same files. The update does not write a file that makes the Application fail, and is clean.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
files() {
  workload Deployment meter | sed "s/:1.0.0/:$1/" > deploy/deployment.yaml
  printf 'apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: meter\n' > deploy/account.yaml
}
upstream; rmdir app/deploy; cd app; mkdir deploy; files 2.0.0; release v2.0.0; cp -r deploy "$W/copy"; files 2.1.0
trigger && printf 'apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources:\n- account.yaml\n- deployment.yaml\n' > deploy/kustomization.yaml
release v2.1.0
cd "$W"; team; git remote add origin https://git.example.com/acme/team.git; mkdir system apps; cp -r "$W/copy" system/meter
sed -i 's/^spec:/spec:\n  replicas: 2/' system/meter/deployment.yaml
cat > apps/system.yaml <<'END'
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: system
  namespace: argocd
spec:
  project: default
  destination: {server: "https://kubernetes.default.svc", namespace: system}
  source:
    repoURL: https://git.example.com/acme/team.git
    targetRevision: HEAD
    path: system
    directory: {recurse: true}
END
save copy; quietly adopt system/meter "$U/app.git/deploy"; save adopt; run update system/meter@v2.1.0 || fault "the update fails"
grep -q meter:2.1.0 system/meter/deployment.yaml || fault "the release is missing"
[ -e system/meter/kustomization.yaml ] && ! grep -q exclude apps/system.yaml && fault "Argo CD would apply the kustomization as a manifest"
clean || fault "a needless stop"
exit 0
