# Shared by the scripts of this folder. Upstream is $URL, and `catalog` changes to it.
URL=$U/catalog.git
catalog() { git init -q "$W/catalog.git" && cd "$W/catalog.git" || die init; }
release() { save "$1"; git tag "$1" || die "tag $1"; }
team() { git init -q "$W/team" && cd "$W/team" || die init; }
update() { run update "$@" || fault "the update failed"; updated app v1.0.1; }
is_review() { grep -q 'Verdict: review' "$W/out"; }
web() { printf "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: web\nspec:\n  selector:\n    matchLabels: {app: web}\n  template:\n    metadata:\n      labels: {app: web}\n    spec:\n      containers:\n"; }
helm_release() { printf "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: web\nspec:\n  interval: 1h\n"; }
with_chart() { helm_release; printf "  chart:\n    spec:\n      chart: web\n      version: $1\n      sourceRef:\n        kind: HelmRepository\n        name: web\n"; }
with_reference() { helm_release; printf "  chartRef:\n    kind: OCIRepository\n    name: web\n"; }
artifact() { printf "apiVersion: source.toolkit.fluxcd.io/v1\nkind: OCIRepository\nmetadata:\n  name: web\nspec:\n  interval: 1h\n  url: oci://example.com/charts/web\n  ref:\n    tag: $1\n"; }
# header KIND NAME, pod CONTAINER: the start of a patch. workload KIND NAME [IMAGE]: a whole object.
header() { printf 'apiVersion: apps/v1\nkind: %s\nmetadata:\n  name: %s\nspec:\n' "$1" "$2"; }
pod() { printf '  template:\n    spec:\n      containers:\n      - name: %s\n' "$1"; }
workload() {
  header "$1" "$2"
  printf '  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n' "$2" "$2"
  printf '    spec:\n      containers:\n      - name: main\n        image: example.org/%s:1.0.0\n' "${3:-$2}"
}
# labelled NAME: the start of a Deployment with its name in every label. container NAME IMAGE continues it.
labelled() {
  printf 'apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\n  labels:\n    app: %s\nspec:\n  replicas: 1\n' "$1" "$1"
  printf '  selector:\n    matchLabels:\n      app: %s\n  template:\n    metadata:\n      labels:\n        app: %s\n' "$1" "$1"
  printf '    spec:\n      containers:\n'
}
container() { printf '      - name: %s\n        image: example.org/%s\n' "$1" "$2"; }
# hardened NAME IMAGE PORT: a container with the boilerplate that unrelated ones share.
hardened() {
  container "$1" "$2"
  cat <<END
        imagePullPolicy: IfNotPresent
        ports:
        - containerPort: $3
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          runAsNonRoot: true
          capabilities:
            drop: [ALL]
        resources:
          requests:
            cpu: 100m
            memory: 64Mi
          limits:
            memory: 256Mi
END
}
# of_suite NAME ROLE CONTAINER COMMAND VERSION: a Deployment whose image has several programs.
of_suite() {
  cat <<END
apiVersion: apps/v1
kind: Deployment
metadata:
  name: $1
  labels:
    role: $2
spec:
  selector:
    matchLabels:
      role: $2
  template:
    metadata:
      labels:
        role: $2
    spec:
      terminationGracePeriodSeconds: 20
      enableServiceLinks: false
      containers:
      - name: $3
        command: [/bin/$4]
        image: example.org/suite:$5
        ports:
        - containerPort: 8080
        env:
        - name: LOG_LEVEL
          value: info
        resources:
          requests:
            cpu: 100m
            memory: 64Mi
END
}
