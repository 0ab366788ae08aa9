#!/bin/bash
# The KRM function cannot update a chart or download. It must not advise restoring a file that is there.
. "$(dirname "$0")/../prelude.sh" || exit 2
need kpt
mkdir site && map web 'a: "1"' > site/web-1.0.0.yaml && map web 'a: "2"' > site/web-1.0.1.yaml
serve_folder site
team
quietly get "http://127.0.0.1:$PORT/web-{version}.yaml@1.0.0" app
save get
committed app/.pkgupdate-base
record kpt fn eval app --exec "$PKG fn" -- ref=1.0.1
says 'cannot update a package whose source is not Git'
