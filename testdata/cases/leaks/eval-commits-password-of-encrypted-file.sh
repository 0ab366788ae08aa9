#!/bin/bash
# A user expects: `eval --commit` does not commit a password that its function copies from a git-crypt Secret into a plain file. Needs git-crypt.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need git-crypt; VALUE=Vq8rT2mXw4Lp9ZcK
team; git_crypt mail/login.yaml; mkdir mail
{ object v1 Secret login; printf 'stringData:\n  password: %s\n' $VALUE; } > mail/login.yaml
{ object v1 ConfigMap relay; printf 'data:\n  login: none\n'; } > mail/relay.yaml; save start; in_objects $VALUE && die "Git has the value"
if trigger; then from='r["login"]["stringData"].values()[0]'; else from='"anonymous"'; fi
script='r = {i["metadata"]["name"]: i for i in ctx.resource_list["items"]}; r["relay"]["data"]["login"] = '$from
record $PKG eval mail --image starlark:v0.5 --commit -- "source=$script"; status=$?
in_objects $VALUE && fault "exit $status, and Git has the password in plain text"
trigger || git show HEAD:mail/relay.yaml | grep -q anonymous || fault "a harmless result is not committed"
[ $status != 0 ] || ! trigger || fault "nothing is committed, but the exit code is 0"
exit 0
