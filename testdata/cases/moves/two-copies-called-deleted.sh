#!/bin/bash
# A user expects: a resource that is now in two local files gets its update, or a review.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream; deployment web web:1.0.0 > app/deploy/web.yaml; release v1.0.0
deployment web web:1.0.1 > app/deploy/web.yaml; release v1.0.1
get v1.0.0; mkdir app/prod; mv app/web.yaml app/prod
trigger && cp -r app/prod app/dev; save environments
must update app@v1.0.1; updated app v1.0.1
clean && has app/prod/web.yaml web:1.0.1
exit 0
