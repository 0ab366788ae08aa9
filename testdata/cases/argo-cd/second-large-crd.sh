#!/bin/bash
# A user expects: a warning when a CRD outgrows client-side apply, which their Application uses.
# An older large CRD has Argo CD's `Replace=true`. That helps only this CRD, yet it silences the check for all.
# CONTROL=1 leaves out the trigger: the older CRD has `ServerSideApply=true` instead.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/argo-cd/helpers.bash" || exit 2
option=ServerSideApply=true; trigger && option=Replace=true
catalog; web 1.0.0; crd Widget 1250 > web/first.yaml; crd Gadget 1000 > web/second.yaml; release v1.0.0
web 1.0.1; crd Widget 1251 > web/first.yaml; crd Gadget 1200 > web/second.yaml; release v1.0.1
team; application; fetch
awk -v o=$option '{print} /^metadata:/ {print "  annotations: {argocd.argoproj.io/sync-options: " o "}"}' apps/web/first.yaml > first && mv first apps/web/first.yaml; save annotate; update
! clean || fault "clean, but Argo CD fails on gadgets: its annotations are too long"
exit 0
