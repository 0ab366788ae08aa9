#!/bin/bash
# A user expects: if a patch and a minor release of one package are both clean, the bot merges one, and its job passes.
# This needs gitea and curl.
. "$(dirname "$0")/../prelude.sh" || exit 2
not_under sha256 "Gitea hosts such a repository only with Git 2.42 or later"
need gitea
port=$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])') || die port
host=http://127.0.0.1:$port
printf '%s\n' "RUN_USER=$(id -un)" "WORK_PATH=$W/data" I_AM_BEING_UNSAFE_RUNNING_AS_ROOT=true '[server]' HTTP_ADDR=127.0.0.1 "HTTP_PORT=$port" "ROOT_URL=$host/" \
  DISABLE_SSH=true OFFLINE_MODE=true '[database]' DB_TYPE=sqlite3 "PATH=$W/data/db" '[security]' INSTALL_LOCK=true '[cron.update_checker]' ENABLED=false '[actions]' ENABLED=false > app.ini
mkdir data; gitea -c "$W/app.ini" migrate > log 2>&1 || die migrate
token=$(gitea -c "$W/app.ini" admin user create --username team --random-password --email team@example.org --must-change-password=false --access-token --access-token-scopes all | grep -oE '[0-9a-f]{40}') || die user
gitea -c "$W/app.ini" web > server.log 2>&1 & S=$!
api() { curl -sf -H "Authorization: token $token" -H 'Content-Type: application/json' "$host/api/v1$1" "${@:2}" > /dev/null; }
for _ in $(seq 90); do api /version && break; sleep 1; done
api /user/repos -d '{"name": "cluster"}' || die repository
git init -q catalog && cd catalog && mkdir web || die init
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: web\ndata:\n  mode: fast\n' > web/config.yaml
trigger && versions='v1.0.0 v1.0.1 v1.1.0' || versions='v1.0.0 v1.0.1'
for version in $versions; do echo "Web $version" > web/README.md; save $version; git tag $version; done; cd ..; ln -s catalog catalog.git
team
quietly get https://git.example.com/acme/catalog.git/web@v1.0.0 web
printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nverdict: strict\n' > pkgupdate.policy # as `setup` writes it
mkdir -p .gitea/workflows; printf 'on: pull_request\njobs:\n  test:\n    runs-on: any\n    steps:\n      - run: make\n' > .gitea/workflows/test.yml; save fetch
git remote add origin "http://team:$token@127.0.0.1:$port/team/cluster.git"; git push -qu origin main 2> /dev/null || die push
for _ in $(seq 30); do api /repos/team/cluster/pulls && break; sleep 1; done
bot() {
  rm -rf "$W/job"; git clone -q "$(git remote get-url origin)" "$W/job" || die clone
  (cd "$W/job" && GITEA_ACTIONS=true GITHUB_SERVER_URL=$host GITHUB_REPOSITORY=team/cluster GH_TOKEN=$token \
    record $PKG bot --branch package-updates --requests release --auto-merge squash)
}
bot || { cat "$W/out"; die "first run"; }
for commit in $(git ls-remote origin 'refs/heads/package-updates*' | cut -f1); do
  api /repos/team/cluster/statuses/$commit -d '{"state": "success", "context": "test"}' || die status
done
sleep 3; : > "$W/out"
bot && { says '1 merged'; exit 0; }
grep -q 'HTTP 405' "$W/out" || { cat "$W/out"; die bot; }
fault "the bot merges one pull request, and then fails on the other, which that merge put in conflict"
