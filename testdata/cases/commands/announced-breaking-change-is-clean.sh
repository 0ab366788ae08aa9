#!/bin/bash
# A user expects: an update is not `clean` if upstream's changelog, which the update has read, announces a breaking
# change of a flag that the copy uses. Default settings. The same holds if a new page of its upgrade guide announces one.
# CONTROL=1 leaves out the trigger: the verdict is strict.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/commands.sh"
publish() { { workload Deployment relay | sed "s/:1.0.0/:$1/"; printf '        args:\n        - --listen=:25\n'; } > relay/app.yaml; release "v$1"; }
catalog; mkdir relay; printf '# Changelog\n\n## v1.4.0\n\n- First release.\n' > CHANGELOG.md; publish 1.4.0
printf '# Changelog\n\n## v1.5.0\n\n### Breaking changes\n\n- The flag `--queue-dir` was removed, and the relay refuses to start with it. Use `--spool`.\n\n## v1.4.0\n\n- First release.\n' > CHANGELOG.md; publish 1.5.0
mkdir -p docs/upgrading; printf '# Upgrading from v1.5 to 1.6\n\n## Breaking changes\n\n### No more `--listen`\n\nThe flag `--listen` was removed, and the relay refuses to start with it.\n' > docs/upgrading/1.5-1.6.md; publish 1.6.0
team; quietly get "$URL/relay@v1.4.0" relay; echo '        - --queue-dir=/data' >> relay/app.yaml; save get
trigger || export PKGUPDATE_VERDICT=strict
for version in v1.5.0 v1.6.0; do
  record $PKG update relay@$version --fail-on-review; status=$?
  [ $status = 0 ] && fault "$version is clean, although the notes say that this copy will not start"
  [ $status = 3 ] || die "the update fails"
  quietly update relay@$version --commit
done
exit 0
