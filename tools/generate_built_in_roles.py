"""Generate `pkgupdate/profiles/built_in_roles.json` from an API server that holds nothing else.

    kubectl get clusterroles,roles,clusterrolebindings -A -o json |
        python3 tools/generate_built_in_roles.py > pkgupdate/profiles/built_in_roles.json

A role's `groups` are those of all or anonymous users to which every cluster binds it. The file is
JSON because most updates read all of it, and TOML takes over ten times as long to parse.
tests/cluster/test_privileges.py fails if the file differs from what its API server has.
"""

import json
import sys

EVERYBODY = ("system:authenticated", "system:unauthenticated", "system:serviceaccounts")


def format_role(fields, rules):
    """Give each rule a line, so that a new Kubernetes version makes a readable diff."""
    head = json.dumps({key: value for key, value in fields.items() if value}).removesuffix("}")
    lines = ",".join(f"\n  {json.dumps(rule, sort_keys=True)}" for rule in rules)
    return f'{head}, "rules": [{lines}\n]}}'


def profile(resources):
    """Return the file for a cluster's roles and ClusterRoleBindings."""
    groups = {}
    for binding in (resource for resource in resources if "roleRef" in resource):
        names = [s["name"] for s in binding.get("subjects", ()) if s["name"] in EVERYBODY]
        groups.setdefault(binding["roleRef"]["name"], []).extend(names)
    roles = []
    for role in (resource for resource in resources if "roleRef" not in resource):
        metadata = role["metadata"]
        fields = {
            "source": "kube-apiserver",
            "name": metadata["name"],
            "namespace": metadata.get("namespace"),
            "labels": metadata["labels"],
            "selectors": role.get("aggregationRule", {}).get("clusterRoleSelectors"),
            "groups": groups.get(metadata["name"]),
        }
        roles.append(format_role(fields, role.get("rules") or ()))
    return "[\n" + ",\n".join(roles) + "\n]\n"


if __name__ == "__main__":
    sys.stdout.write(profile(json.load(sys.stdin)["items"]))
