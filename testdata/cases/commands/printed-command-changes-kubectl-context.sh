#!/bin/bash
# A user expects: the commands that `get` prints deploy the package and leave the user's kubeconfig as it is.
# Otherwise every later kubectl command, in every terminal, goes to the release's namespace.
# The chart has one resource without a namespace, and one in kube-system, so `kubectl apply -n` refuses it.
# CONTROL=1 leaves out the trigger.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commands.sh"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
mkdir site; serve_folder site; SITE=http://127.0.0.1:$PORT
publish() { helm package "$1" -d "$W/site" > /dev/null && helm repo index "$W/site" --url "$SITE" || die "helm package"; }
real=$(command -v kubectl) || die "kubectl is missing"
mkdir -p relay/templates bin; chart relay 1.0.0 3.4.0; workload Deployment relay > relay/templates/deployment.yaml
trigger && printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay-dns\n  namespace: kube-system\n' > relay/templates/dns.yaml
publish relay
# Only `kubectl config` and `kubectl kustomize` are real; there is no cluster.
printf '#!/bin/bash\ncase $1 in config | kustomize) exec "%s" "$@";; esac\n' "$real" > bin/kubectl; chmod +x bin/kubectl
export KUBECONFIG=$W/kubeconfig
printf 'apiVersion: v1\nkind: Config\ncurrent-context: own\ncontexts:\n- name: own\n  context:\n    cluster: own\n    namespace: sandbox\n' > kubeconfig; cp kubeconfig kubeconfig.before
team; record $PKG get --chart "$SITE/relay@1.0.0" relay --namespace prod || die get
sed -n 's/^next: \(.*kubectl.*\)/\1/p' "$W/out" > "$W/commands"
PATH=$W/bin:$PATH record bash "$W/commands"
cmp -s "$W/kubeconfig" "$W/kubeconfig.before" || fault "the printed command rewrites the user's kubeconfig"
exit 0
