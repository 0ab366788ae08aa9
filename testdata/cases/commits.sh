# Helpers for the scripts about what is committed, and where a token goes.
# A script reads this file after the prelude.
. "$CHECKOUT/testdata/cases/catalog.sh"

# Manifests

# workload_at KIND NAME [TAG]
workload_at() { workload "$1" "$2" | sed "s/:1.0.0\$/:${3:-1.0.0}/"; }
# settings WORKERS: print a ConfigMap.
settings() { map web "workers: \"$1\""; }
# pipeline_start NAME: print a Kptfile up to its list of mutators.
pipeline_start() { object kpt.dev/v1 Kptfile "$1"; printf 'pipeline:\n  mutators:\n'; }
# function_config NAME: print one up to its entries.
function_config() { object v1 ConfigMap "$1"; printf '  annotations:\n    config.kubernetes.io/local-config: "true"\ndata:\n'; }
policy() { printf 'apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\n'; }

# Git

# git_crypt PATTERN...: encrypt these files from now on.
git_crypt() { git-crypt init > /dev/null 2>&1 || die git-crypt; printf '%s filter=git-crypt diff=git-crypt\n' "$@" > .gitattributes; }
# in_objects TEXT: any object has it, even one that is only staged.
in_objects() { git cat-file --batch --batch-all-objects | grep -a -q -F -e "$1"; }
# Clone the last commit to $W/head.
checkout_head() { rm -rf "$W/head"; git clone -q . "$W/head" || die clone; }
# hook COMMANDS: install them as the pre-commit hook. An exported function would not get past /bin/sh.
hook() { printf '#!/bin/bash\n%s\n%s\n' "$(declare -f await)" "$1" > .git/hooks/pre-commit; chmod +x .git/hooks/pre-commit; }
# fixer COMMANDS: the same, but the hook fails if it changed a file.
fixer() { hook "before=\$(git diff | cksum); $1; [ \"\$before\" = \"\$(git diff | cksum)\" ]"; }
# await FILE: wait for it, but not for long. Hooks can call this too.
await() { for _ in $(seq "${AWAIT:-300}"); do [ -e "$1" ] && return; sleep 0.1; done; return 1; }
export W

# GitHub

ASSETS=https://github.com/acme/relay/releases/download
# asset public|private TAG: publish a release's file.
asset() { mkdir -p "$W/$1/$2"; workload_at Deployment relay "${2#v}" > "$W/$1/$2/install.yaml"; }
# A proxy on loopback answers in the place of every HTTPS host, and forwards nothing. It serves the
# private files only through the API, for the token in $W/reader, and logs to $W/requests.
serve_github() {
  local hosts=DNS:github.com,DNS:api.github.com,DNS:storage.example.org,DNS:git.example.com
  mkdir -p public private; : > requests; echo none > reader
  openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=mock -keyout key.pem -out cert.pem \
    -addext "subjectAltName=$hosts" 2> /dev/null || die openssl
  python3 "$CHECKOUT/tests/support/asset_proxy.py" > port 2> proxy.log &
  S="$S $!"
  for _ in $(seq 300); do [ -s port ] && break; sleep 0.1; done
  [ -s port ] || die "the proxy does not start"
  unset NO_PROXY GH_COM_TOKEN GH_HOST GITHUB_SERVER_URL GITHUB_ACTIONS GITEA_ACTIONS
  export https_proxy=http://127.0.0.1:$(cat port) SSL_CERT_FILE=$W/cert.pem
  export HTTPS_PROXY=$https_proxy
  echo "[url \"file://$W/catalog.git\"]" >> gitconfig
  printf 'insteadOf=https://github.com/acme/%s\n' relay.git relay former.git former >> gitconfig
}
