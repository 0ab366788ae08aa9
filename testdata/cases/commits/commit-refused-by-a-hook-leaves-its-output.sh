#!/bin/bash
# A user expects: after a refused commit, the package is as it was, as the error says. Here a hook
# regenerates the README for the new version and exits 1, as hooks of the pre-commit framework do.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
git init -q catalog.git; cd catalog.git; mkdir web
settings 2 > web/config.yaml; save one; git tag v1.0.0
settings 4 > web/config.yaml; save two; git tag v1.0.1
git init -q "$W/team"; cd "$W/team"
$PKG get "file://$W/catalog.git/web@v1.0.0" web > "$W/out" 2>&1 || die get
git-crypt init > /dev/null 2>&1 || die git-crypt; echo 'web/secret.yaml filter=git-crypt diff=git-crypt' > .gitattributes
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: web\nstringData:\n  password: Qv7-harbour-2291\n' > web/secret.yaml
sed -n 's/^  workers: \(.*\)/| workers | \1 |/p' web/config.yaml > web/README.md; echo one > notes.txt; save copy
cat > .git/hooks/pre-commit <<'HOOK'
#!/bin/sh
before=$(cat web/README.md)
sed -n 's/^  workers: \(.*\)/| workers | \1 |/p' web/config.yaml > web/README.md
[ "$before" = "$(cat web/README.md)" ] || { echo "the hook changed web/README.md"; exit 1; }
HOOK
chmod +x .git/hooks/pre-commit
[ -z "${CONTROL:-}" ] || sed -i '$s/.*/git add web\/README.md/' .git/hooks/pre-commit
echo two > notes.txt
$PKG update web@v1.0.1 --commit > "$W/out" 2>&1 < /dev/null; status=$?
[ "$(git show HEAD:notes.txt)" = one ] && [ "$(cat notes.txt)" = two ] || fault "an unrelated edit was committed or lost"
[ -z "$(git status --porcelain web)" ] || fault "the README describes a version that was rolled back, and blocks the next update"
[ $status != 0 ] || git show HEAD:web/README.md | grep -q 4 || fault "the commit lacks the regenerated README"
[ $status = 0 ] || grep -q 'workers: "2"' web/config.yaml || fault "the refused update was not rolled back"
exit 0
