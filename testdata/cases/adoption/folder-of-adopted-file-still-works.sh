#!/bin/bash
# A user expects: after they adopt one file in a folder of unrelated manifests, `status`, `diff`, `update` and `undo`
# take that folder, and print the JSON documents that their scripts read. So do `protect` and `render`, and commands that
# they run inside the folder.
. "$(dirname "$0")/../prelude.sh" || exit 2
try() { run "$@" || fault "$* fails"; }
one() { grep -q '"kind": *"ReportList"' "$W/out" && fault "$1 prints a list where scripts read one document"; }
upstream; { deployment disks example.org/disks:1.0.0; echo '  replicas: 1'; } > app/deploy/disks.yaml; release v1.0.0
team; mkdir production; map ours 'a: b' > production/ours.yaml
sed 's/replicas: 1/replicas: 47/' "$W/app/deploy/disks.yaml" > production/disks.yaml; save copy
quietly adopt production/disks.yaml "$U/app.git/deploy/disks.yaml"; save track
sed -i s/1.0.0/1.0.1/ "$W/app/deploy/disks.yaml"; release v1.0.1
try status production; says v1.0.0
try diff production --format json; says '"after": *47'; one diff
try update production@v1.0.1 --format json; one update
has production/disks.yaml disks:1.0.1; has production/disks.yaml 'replicas: 47'
try undo production; [ -z "$(git status --porcelain)" ] || fault "undo does not restore the files"
try render production
try protect --package production Deployment disks replicas; save protect
cd production; try update @v1.0.1; has disks.yaml disks:1.0.1
exit 0
