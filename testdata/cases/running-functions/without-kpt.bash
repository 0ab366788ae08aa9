# without_kpt: from now on, pkgupdate finds only Git and a shell.
without_kpt() {
  local tool program
  mkdir "$W/bin" && program=$(command -v "$PKG") || die PKG
  for tool in git sh; do ln -s "$(command -v $tool)" "$W/bin/" || die "$tool"; done
  printf '#!/bin/sh\nPATH="%s" exec %s "$@"\n' "$W/bin" "$program" > "$W/bin/pkgupdate"
  chmod +x "$W/bin/pkgupdate"
  PKG=$W/bin/pkgupdate
}
# kptfile FORMAT [ARGUMENT...]: print a Kptfile that ends with this text.
kptfile() {
  printf 'apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: app\n  annotations:\n'
  printf '    config.kubernetes.io/local-config: "true"\n'
  printf "$@"
}
