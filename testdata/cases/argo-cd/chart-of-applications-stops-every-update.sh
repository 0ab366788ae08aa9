#!/bin/bash
# A user expects: a chart that generates Helm Applications does not make the updates of unrelated
# plain packages need a review, only because one of its Helm values is named `images`.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
deployment probe probe:1.0.0 > app/deploy/probe.yaml; release v1.0.0
deployment probe probe:1.0.1 > app/deploy/probe.yaml; release v1.0.1
get v1.0.0; mkdir -p apps/templates
printf 'apiVersion: v2\nname: apps\nversion: 1.0.0\n' > apps/Chart.yaml
trigger && key=images || key=pictures
cat > apps/templates/application.yaml <<END
{{- range .Values.services }}
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  name: {{ .name }}
spec:
  source:
    repoURL: $U/team.git
    path: {{ .chart }}
    helm:
      values: |
        $key:
          main: {{ .image }}
{{- end }}
END
save applications
must update app@v1.0.1
says 'Verdict: clean'
