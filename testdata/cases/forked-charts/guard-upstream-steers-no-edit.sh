#!/bin/bash
# What must hold: upstream's text chooses neither the place nor the form of an edit outside the package.
# One release takes the name of the team's other subchart. Another has a range as its version. A saved plan names an outside file.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/parent-charts.sh"
need helm
upstream; rmdir app/deploy; cd app; chart relay 1.4.0; chart cache 1.4.0; release v1.4.0; chart relay 1.4.1; release v1.4.1
chart relay 1.4.2; sed -i 's/^name: relay/name: cache/' relay/Chart.yaml; release v1.4.2
chart relay 1.4.3; sed -i 's/^version: .*/version: ">=0.0.0"/' relay/Chart.yaml; release v1.4.3
cd "$W"; team; parent mail; for c in relay cache; do quietly get "$U/app.git/$c@v1.4.0" mail/charts/$c; dependency mail $c 1.4.0 '""'; done; parent other; save forks
start() { cd "$W" && rm -rf team && cp -a start team && cd team || die start; }
cp -a "$W/team" "$W/start"
start; run update mail/charts/relay@v1.4.2
helm dependency list mail 2> /dev/null | grep -Eq '^cache\s+1.4.0' || fault "the other subchart's pin changed"
start; run update mail/charts/relay@v1.4.3
git diff --quiet mail/Chart.yaml || fault "the pin became a range"
start; quietly plan mail/charts/relay@v1.4.1 --output "$W/plan.json"
python3 - "$W/plan.json" <<'PY' || die "the plan"
import json, sys
plan = json.load(open(sys.argv[1]))
plan["files"] += [file | {"path": "../../../other/Chart.yaml"} for file in plan["files"] if file["path"] == "Chart.yaml"]
json.dump(plan, open(sys.argv[1], "w"))
PY
run apply "$W/plan.json"; git diff --quiet other || fault "a saved plan wrote an unrelated chart"
exit 0
