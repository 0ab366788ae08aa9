#!/bin/bash
# A user expects: if a new chart rejects a value from an encrypted values file, the bot's summary, which it also posts on the dashboard, does not quote that value.
# CONTROL=1 leaves out the trigger: the new chart accepts the value.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/private-values/helpers.bash" || exit 2
need git-crypt
chart
printf 'server: https://example.com\nlicence: none\n' > shop/values.yaml
printf 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: link\nstringData:\n  server: {{ .Values.server }}\n  licence: {{ .Values.licence }}\n' > shop/templates/link.yaml; publish 1.0.0
trigger && echo '{"properties": {"server": {"pattern": "^https://"}, "licence": {"pattern": "^v2-"}}}' > shop/values.schema.json; publish 1.0.1; serve
team; git-crypt init >/dev/null 2>&1 || die git-crypt
printf '%s filter=git-crypt diff=git-crypt\n' private.yaml app/link.yaml > .gitattributes
printf 'server: ldap.oakhurst.example\nlicence: Qx7Lm2Vb9Tz4Kw8R\n' > private.yaml; save values
must get --chart "$CHART@1.0.0" app --values private.yaml; save get
$PKG bot > "$W/out" 2> "$W/log" < /dev/null
grep -qE "failed|1\.0\.1" "$W/out" || { cat "$W/log" "$W/out"; die "the bot saw no update"; }
grep -qE 'oakhurst|Qx7Lm2' "$W/out" && fault "the bot's summary quotes a private value"
exit 0
