#!/bin/bash
# A user expects: after a merge of two updates, a manifest in Git LFS has the locked version, or a warning names it.
. "$(dirname "$0")/../prelude.sh" || exit 2
# A stand-in for Git LFS: it stores the same pointers, and keeps the contents in a folder.
mkdir "$W/store"; cat > "$W/clean" <<END
t=\$(mktemp); cat > \$t; if grep -q "^version https://git-lfs\\|^<<<<<<<" \$t; then cat \$t; rm \$t; exit; fi; h=\$(sha256sum < \$t | cut -c1-64)
printf "version https://git-lfs.github.com/spec/v1\\noid sha256:%s\\nsize %s\\n" \$h \$(wc -c < \$t); mv \$t "$W/store/\$h"
END
cat > "$W/smudge" <<END
t=\$(mktemp); cat > \$t; if grep -q "^<<<<<<<" \$t; then cat \$t; else cat "$W/store/\$(sed -n "s/^oid sha256://p" \$t)"; fi; rm \$t
END
git config --global filter.lfs.clean "sh $W/clean"; git config --global filter.lfs.smudge "sh $W/smudge"
upstream; for n in 0 1 2; do map big "key: value$n" > app/deploy/big.yaml; release v1.$n.0; done
team; trigger && echo "big.yaml filter=lfs diff=lfs merge=lfs -text" > .gitattributes
quietly git enable; get_app v1.0.0
git switch -qc other; quietly update app@v1.2.0 --commit; git switch -q main; quietly update app@v1.1.0 --commit
record git merge --no-edit other && die "no conflict"
# If asked which of two hashes to take, keep the own one.
run resolve || { git checkout -q --ours app/big.yaml && git add app/big.yaml && run resolve; }
record git commit --no-edit || fault "the commit failed"
update_committed app v1.2.0
grep -q "key: value2" app/big.yaml && exit 0
says "warning: app: big.yaml is in Git LFS, so it did not get upstream's changes"
says 'unchecked-merge: the hook cannot read big.yaml, which Git LFS stores'
