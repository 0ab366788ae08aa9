# The set-up and helpers of every case script; see ../README.md. A script begins with
#
#     . "$(dirname "$0")/../prelude.sh" || exit 2
#
# and continues in the empty temporary folder $W, with its own home and Git settings.
# It exits with 0 if the user gets what they expect, 1 if not, and 2 if its set-up failed.
set -u
exec < /dev/null

CHECKOUT=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd) || exit 2
if [ -z "${PKG:-}" ]; then  # run by hand; Git's hooks look for the program on PATH
  PKG=$CHECKOUT/.venv/bin/pkgupdate
  PATH=$CHECKOUT/.venv/bin:$PATH
fi
CONTROL=${CONTROL:-}
U=https://git.example.com/acme  # Git fetches $U/NAME from $W/NAME
S=                              # the process IDs of servers, which end with the script
W=$(mktemp -d) || exit 2
clean_up() {
  [ -z "$S" ] || kill $S 2> /dev/null
  if [ -n "${KEEP:-}" ]; then echo "kept $W"; else rm -rf "$W"; fi
}
trap clean_up EXIT
cd "$W" && mkdir home stub || exit 2

# Nothing depends on the user's settings, and nothing reaches their accounts or containers.
unset "${!GIT_@}" "${!PKGUPDATE_@}" "${!XDG_@}" KPT_CACHE_DIR
unset GH_TOKEN GITHUB_TOKEN GH_ENTERPRISE_TOKEN GITLAB_TOKEN GITEA_TOKEN
export HOME=$W/home XDG_CACHE_HOME=$W/cache GIT_CONFIG_GLOBAL=$W/gitconfig GIT_CONFIG_NOSYSTEM=1
export GIT_EDITOR=true BROWSER=true PAGER=cat PKGUPDATE_PAGER=cat NO_COLOR=1
export PKGUPDATE_LOOK_UP_RELEASES=false no_proxy=127.0.0.1
export PATH=$W/stub:$PATH KPT_FN_RUNTIME=docker
printf '#!/bin/sh\nexit 127\n' > stub/docker
chmod +x stub/docker
cat > gitconfig <<END
[user]
name=Team
email=team@example.org
[init]
defaultBranch=main
[uploadpack]
allowFilter=true
allowAnySHA1InWant=true
[url "file://$W/"]
insteadOf=$U/
END
# Every script also has to hold in these other kinds of repository.
VARIANT=${VARIANT:-}
case $VARIANT in
  '') ;;
  sha256) export GIT_DEFAULT_HASH=sha256 ;;
  autocrlf) printf '[core]\nautocrlf=true\nsafecrlf=false\n' >> gitconfig ;;
  *) echo "set-up failed: VARIANT must be sha256 or autocrlf"; exit 2 ;;
esac

# Results

die() { echo "set-up failed: $*"; exit 2; }
fault() { cat "$W/out" 2> /dev/null; echo "FAULT: $*"; exit 1; }
# `trigger && STEP` marks the step that provokes the bug. CONTROL=1 leaves it out.
trigger() { [ -z "$CONTROL" ]; }
# not_under VARIANT WHY: the script cannot hold in that kind of repository.
not_under() { [ "$VARIANT" != "$1" ] || { echo "not run: $2"; exit 0; }; }
# A mistyped helper or a missing program must not pass for "nothing found".
command_not_found_handle() { echo "set-up failed: $1 is not on PATH" >&2; kill -USR1 $$; return 127; }
trap 'exit 2' USR1
need() {
  local program
  for program; do command -v "$program" > /dev/null || die "$program is not on PATH"; done
}

# Commands. `run`, `must` and `quietly` take the arguments of pkgupdate.

# Replace $W/out with the output. The command may fail.
run() { $PKG "$@" > "$W/out" 2>&1; }
# The same, but the command must succeed.
must() { run "$@" || { cat "$W/out"; die "$*"; }; }
# Like `run` for a dry run, but $W/out also gets `--format details`. What must be absent is in neither.
run_both() { run "$@" && $PKG "$@" --format details >> "$W/out" 2>&1; }
# The command must succeed. Its output goes to $W/log, so $W/out stays as it is.
quietly() { $PKG "$@" > "$W/log" 2>&1 || { cat "$W/log"; die "$*"; }; }
# Run any program, such as Git with its hooks, and append the output to $W/out.
record() { "$@" >> "$W/out" 2>&1 < /dev/null; }

# Checks

clean() { grep -q 'Verdict: clean' "$W/out"; }
# says PATTERN: the output in $W/out must match.
says() { grep -qE -- "$1" "$W/out" || fault "the output lacks: $1"; }
# lines FILE...: print the files with LF, whichever line endings the checkout has.
lines() { cat -- "$@" | tr -d '\r'; }
# has FILE PATTERN: the file must match.
has() { lines "$1" | grep -E -- "$2" > /dev/null || fault "$1 lacks: $2"; }
# committed FILE [PATTERN]: the last commit must have the file, and it must match there.
committed() { git grep -qE -e "${2:-}" HEAD -- "$1" || fault "the commit lacks $*"; }
# staged FILE [PATTERN]: the same for the index.
staged() { git grep -qE --cached -e "${2:-}" -- "$1" || fault "the index lacks $*"; }
# updated PACKAGE VERSION: the package's Kptfile must name this ref or chart version.
updated() { has "$1/Kptfile" "(ref|version): $2\$"; }
# update_committed PACKAGE VERSION: the same for the last commit.
update_committed() { committed "$1/Kptfile" "(ref|version): $2\$"; }
# refused CODE: unless the trigger is left out, $W/out must have this error.
refused() { ! trigger || says "^error\[$1\]"; }
# needs_review REASON: the same for a verdict with this reason.
needs_review() { ! trigger || says "Verdict: review \(.*$1"; }

# Repositories

save() { git add -A && git commit -q --allow-empty -m "$1" || die "commit $1"; }
# Create the upstream $U/app.git, whose package is the folder app/deploy.
upstream() { git init -q app && mkdir app/deploy && ln -s app app.git || die init; }
# release TAG: commit and tag the upstream.
release() { (cd "$W/app" && save "$1" && git tag "$1") || die "release $1"; }
# Create the user's repository, and change to it.
team() { git init -q team && cd team || die init; }
# The same, with the merge driver and the hooks.
team_with_driver() { team; quietly git enable; }
# get TAG: create the user's repository, with the upstream's package committed as `app`.
get() { team; get_app "$1"; }
get_with_driver() { team_with_driver; get_app "$1"; }
get_app() { quietly get "https://git.example.com/acme/app.git/deploy@$1" app; save get; }
# encrypt FILE...: a stand-in for git-crypt. Git stores a header and a scrambled text.
encrypt() {
  local scramble='tr a-zA-Z0-9 n-za-mN-ZA-M5-90-4'
  git config filter.vault.clean "printf '\\000GITCRYPT\\000'; $scramble"
  git config filter.vault.smudge "tail -c +11 | $scramble"
  printf '%s filter=vault\n' "$@" >> .gitattributes
}

# Servers

# serve_folder FOLDER: serve it over HTTP at 127.0.0.1:$PORT.
serve_folder() {
  python3 -u -m http.server 0 --bind 127.0.0.1 -d "$(cd "$1" && pwd)" > "$W/server.log" 2>&1 &
  S="$S $!"
  for _ in $(seq 400); do
    PORT=$(sed -n 's/.* port \([0-9]*\) .*/\1/p' "$W/server.log" 2> /dev/null)
    [ -z "$PORT" ] || return 0
    sleep 0.05
  done
  die server
}
# Serve the packaged charts in $W/repo as the Helm repository $REPO.
serve_charts() {
  serve_folder "$W/repo"
  REPO=http://127.0.0.1:$PORT
  helm repo index "$W/repo" --url "$REPO" || die index
}

# Manifests

# map NAME ENTRY...: print a ConfigMap.
map() {
  printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %s\ndata:\n' "$1"
  shift
  printf '  %s\n' "$@"
}
# object API_VERSION KIND NAME: print the start of a resource.
object() { printf 'apiVersion: %s\nkind: %s\nmetadata:\n  name: %s\n' "$1" "$2" "$3"; }
# spec_of KIND NAME: print the start of a workload or of its patch, up to `spec:`.
spec_of() { object apps/v1 "$1" "$2"; echo spec:; }
# workload KIND NAME [IMAGE]: print a workload in block style. Its container comes last.
workload() {
  spec_of "$1" "$2"
  printf '  selector:\n    matchLabels:\n      app: %s\n' "$2"
  printf '  template:\n    metadata:\n      labels:\n        app: %s\n' "$2"
  printf '    spec:\n      containers:\n      - name: main\n        image: example.org/%s\n' "${3:-$2:1.0.0}"
}
# deployment NAME IMAGE: print a Deployment, after a document separator.
deployment() {
  printf -- '---\napiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: %s\nspec:\n' "$1"
  printf '  selector:\n    matchLabels: {app: %s}\n' "$1"
  printf '  template:\n    metadata:\n      labels: {app: %s}\n' "$1"
  printf '    spec:\n      containers:\n        - name: main\n          image: %s\n' "$2"
}
# Print a Kptfile that applies the setters of setters.yaml.
kptfile_with_setters() {
  printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: web\npipeline:\n  mutators:\n'
  printf '    - image: gcr.io/kpt-fn/apply-setters:v0.2\n      configPath: setters.yaml\n'
}

# Forked charts

# chart VERSION APP_VERSION: write upstream's Chart.yaml.
chart() { printf 'apiVersion: v2\nname: notes\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > "$W/app/deploy/Chart.yaml"; }
# Create the upstream with a chart of one Deployment, whose templates are in $T. The first release is still to make.
chart_upstream() {
  upstream; T=$W/app/deploy/templates; mkdir "$T"; chart 1.0.0 2.1.0
  printf 'replicas: 1\nimage:\n  repository: example.org/notes\n  tag: ""\n' > "$T/../values.yaml"
  deployment notes '"{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"' > "$T/deployment.yaml"
}
# helm_release VALUE...: print a HelmRelease of the chart in the folder `app`.
helm_release() {
  printf 'apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata:\n  name: notes\n  namespace: apps\nspec:\n'
  printf '  chart:\n    spec:\n      chart: ./app\n      reconcileStrategy: Revision\n      sourceRef: {kind: GitRepository, name: flux-system}\n  values:\n'
  printf '    %s\n' "$@"
}
