#!/bin/bash
# A user expects: the pull request's text and the bot's log do not name a key that only my git-crypt file has, such as a customer's
# domain. They hide that file's values. Needs git-crypt.
# CONTROL=1 leaves out the trigger: the domain is a value.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need git-crypt; NAME=northwind-takeover.example
tiers() { object v1 ConfigMap tiers; printf 'data:\n  default: %s\n' $1; }
catalog; mkdir shop; tiers bronze > shop/tiers.yaml; release v1.0.0; tiers silver > shop/tiers.yaml; release v1.0.1
team; git_crypt shop/tiers.yaml; quietly get "$URL/shop@v1.0.0" shop
if trigger; then echo "  $NAME: gold"; else echo "  gold: $NAME"; fi >> shop/tiers.yaml; save start; in_objects $NAME && die "Git has the name"
$PKG update shop@v1.0.1 --dry-run --format markdown > "$W/out" 2>&1 < /dev/null || die "no report"
grep -q -F $NAME "$W/out" && fault "the pull request's text has the name"
exit 0
