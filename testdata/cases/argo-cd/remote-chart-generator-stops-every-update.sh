#!/bin/bash
# A user expects: an ApplicationSet's generator for charts from a chart repository does not make the
# updates of unrelated packages need a review. For Argo CD, a source with `chart` is not in Git.
. "$(dirname "$0")/../prelude.sh" || exit 2
upstream
deployment probe probe:1.0.0 > app/deploy/probe.yaml; release v1.0.0
deployment probe probe:1.0.1 > app/deploy/probe.yaml; release v1.0.1
get v1.0.0
cat > set.yaml <<END
apiVersion: argoproj.io/v1alpha1
kind: ApplicationSet
metadata:
  name: services
spec:
  template:
    metadata: {name: '{{title}}'}
    spec:
      source: {repoURL: '{{repository}}', path: '{{folder}}'}
  generators:
  - git:
      repoURL: $U/team.git
      files: [{path: 'services/*/plain.json'}]
END
trigger && cat >> set.yaml <<END
  - git:
      repoURL: $U/team.git
      files: [{path: 'services/*/remote-chart.json'}]
      template:
        spec:
          source:
            chart: '{{chart}}'
            helm: {valueFiles: ['{{size}}.yaml']}
END
save applications
must update app@v1.0.1
says 'Verdict: clean'
