#!/bin/bash
# A user expects: line endings that Git converted are no edit to `--keep-local`, and no difference after a walk.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; map web 'key: a' > app/deploy/web.yaml; printf 'a\r\nb\r\n' > app/deploy/app.conf; release v1.0.0
printf 'a\r\nc\r\n' > app/deploy/app.conf; release v1.0.1
map new 'key: a' > app/deploy/new.yaml; echo new > app/deploy/new.txt; release v1.0.2
team; echo '* text=auto' > .gitattributes; get_app v1.0.0; rm -r app; git checkout -q .
must update app@v1.0.1 --keep-local --commit; has app/app.conf '^c$'
git clone -q -c core.autocrlf=true . "$W/clone" && cd "$W/clone" || die clone
must update app@v1.0.2 --walk; committed app/new.yaml
grep -q squashed "$W/out" && fault "the walk reports a difference"
exit 0
