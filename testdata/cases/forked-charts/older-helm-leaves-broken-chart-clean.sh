#!/bin/bash
# A user expects: with any Helm 3, an update after which a forked chart no longer renders is not clean.
# The chart's schema refers to a second file. Helm has --skip-schema-validation only since 3.16,
# so a wrapper refuses that flag as earlier releases do.
. "$(dirname "$0")/../prelude.sh" || exit 2
. "$CHECKOUT/testdata/cases/catalog.sh"
need helm
chart() { printf 'apiVersion: v2\nname: %s\ndescription: A service\ntype: application\nversion: %s\nkubeVersion: ">=1.25.0-0"\nappVersion: "%s"\n' "$1" "$2" "$3" > "$1/Chart.yaml"; }
mkdir bin; cat > bin/helm <<END
#!/bin/bash
case " \$* " in
  *" --skip-schema-validation "*) echo "Error: unknown flag: --skip-schema-validation" >&2; exit 1;;
  " version "*) echo v3.15.4; exit;;
esac
exec "$(command -v helm)" "\$@"
END
chmod +x bin/helm; trigger && PATH=$W/bin:$PATH
catalog; mkdir -p relay/templates; chart relay 1.0.0 3.4.0; echo 'limits: {memory: 1Gi}' > relay/values.yaml
echo '{"type": "object", "properties": {"resources": {"$ref": "schemas/resources.json"}}}' > relay/values.schema.json
mkdir relay/schemas; echo '{"type": "object"}' > relay/schemas/resources.json
workload Deployment relay > relay/templates/deployment.yaml
release v1.0.0; chart relay 1.0.1 3.4.0; echo 'resources: {limits: {memory: 1Gi}}' > relay/values.yaml; release v1.0.1
team; quietly get "$URL/relay@v1.0.0" relay; helm_release relay
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: relay-tuning\ndata:\n  heap: {{ .Values.limits.memory }}\n' > relay/templates/tuning.yaml; save fork
record $PKG update relay@v1.0.1 --fail-on-review; status=$?
[ $status = 3 ] || fault "the update does not stop, although the team's template no longer renders"
exit 0
