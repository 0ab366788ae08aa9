#!/bin/bash
# A user expects: an image that upstream's values leave to the team, such as a vendor's webhook, need not follow the
# chart's `appVersion`. If its tag was that version, it is held.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
version() { printf 'apiVersion: v2\nname: relay\nversion: %s\nappVersion: "%s"\n' "$1" "$2" > relay/Chart.yaml; release "v$1"; }
catalog; mkdir -p relay/templates; printf 'webhook:\n  image:\n    repository:\n    tag:\n' > relay/values.yaml
{ workload Deployment relay | sed 's/:1.0.0/:{{ .Chart.AppVersion }}/'
  printf '      - name: webhook\n        image: {{ .Values.webhook.image.repository }}:{{ required "set a tag" .Values.webhook.image.tag }}\n'
} > relay/templates/deployment.yaml
version 1.0.0 3.4.0; version 1.0.1 3.4.1
update_with_tag() {
  cd "$W" && rm -rf team; team; quietly get "$URL/relay@v1.0.0" relay
  helm_release relay '' "  values:\n    webhook:\n      image: {repository: example.com/vendor, tag: $1}\n"
  save get; must update relay@v1.0.1
}
update_with_tag 0.10.1; clean || fault "the vendor's image counts as held"
update_with_tag 3.4.0; needs_review held-image
