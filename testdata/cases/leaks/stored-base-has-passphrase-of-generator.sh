#!/bin/bash
# A user expects: the stored merge base has no copy of a Secret's password, so that encrypting the manifests keeps it out of Git.
# The generator repeats the password in an argument, and the password has spaces. Needs git-crypt.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commits.sh"
need git-crypt; if trigger; then VALUE='amber fjord 62 lantern'; else VALUE=amber-Fjord-62-lantern; fi
generate() { object v1 Secret vault; printf 'stringData:\n  password: %s\n---\n' "$VALUE"; workload_at Deployment vault $1; args --unlock "$VALUE"; }
team; git_crypt 'vault/*.yaml'; save rules; generate 1.0.0 > "$W/one.yaml"; generate 1.0.1 > "$W/two.yaml"
quietly get --from "$W/one.yaml" vault@v1.0.0; cat "$W/log" > "$W/out"
grep -q -F "$VALUE" vault/*.yaml || die "the manifests lack the password"
grep -q -F "$VALUE" vault/.pkgupdate-base && fault "the base, which every clone needs, has the password in plain text"
save start; record $PKG update vault@v1.0.1 --from "$W/two.yaml" --commit
in_objects "$VALUE" && fault "Git has the password in plain text"
exit 0
