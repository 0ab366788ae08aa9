"""Every row of a checking profile has an effect.

A row's example is built from its own fields, so that a new row is tested as soon as it is added.
Where that is impossible, the row has an `example`.
"""

import pytest
import yaml

from pkgupdate import profiles
from pkgupdate.field_paths import ANY_DEPTH, Wildcard, parse_pattern
from pkgupdate.package.checks import combinations
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import rule_field_paths
from tests.package.support import merge

POD = {"spec": {"containers": [{"name": "app", "ports": [{"name": "web", "containerPort": 80}]}]}}


def every_row(subject, table):
    return pytest.mark.parametrize("row", profiles.rows(subject, table), ids=lambda r: r["source"])


def put(data, path, value):
    """Set the value at a profile path. `*` is a list with one item, and `**` is `spec`."""
    keys = ["spec" if key is ANY_DEPTH else key for key in parse_pattern(path)]

    def with_value(node, keys):
        if not keys:
            return (
                {**node, **value} if isinstance(node, dict) and isinstance(value, dict) else value
            )
        if isinstance(keys[0], Wildcard):
            return [with_value(node[0] if node else None, keys[1:])]
        return {**(node or {}), keys[0]: with_value((node or {}).get(keys[0]), keys[1:])}

    return with_value(data, keys)


def fulfil(data, conditions):
    """Make the positive conditions of a row hold, where they do not yet."""
    for condition in (c for c in conditions if not c.startswith("!")):
        path, has_value, values = condition.partition("=")
        if has_value:
            data = put(data, path, values.partition("|")[0])
        elif not combinations.evaluate_condition(data, path):
            data = put(data, path, True)
    return data


def resource(kind, name="one", group="", **fields):
    version = f"{group}/v1" if group else "v1"
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}} | fields


def checks(original, upstream, local=None):
    """Return the warnings of a whole merge, which passes through every prefilter."""
    versions = (original, upstream, original if local is None else local)
    files = ({f"{name}.yaml": yaml.safe_dump(data) for name, data in v.items()} for v in versions)
    return {warning.check for warning in merge(*files).warnings}


@pytest.mark.integration
@every_row("removed_apis", "removed")
def test_a_removed_api_warns(row):
    for version, kinds in row["versions"].items():
        added = resource(kinds[0]) | {"apiVersion": version}
        assert "removed-api" in checks({}, {"a": added}), version


@every_row("cloud_resources", "controller")
def test_removing_a_cloud_resource_warns(row):
    for kind in (row["kinds"][0], row["containers"][0]):
        assert checks({"a": resource(kind, group=row["example"])}, {}) == {"destructive-removal"}


@pytest.mark.parametrize("kind", profiles.rows("lifecycle", "destructive")[0]["effects"])
def test_removing_a_resource_with_data_warns(kind):
    assert checks({"a": resource(kind)}, {}) == {"destructive-removal"}


@pytest.mark.integration
@every_row("lifecycle", "immutable")
def test_changing_an_immutable_field_warns(row):
    exempt_unless = [c.removeprefix("!") for c in row.get("unless", ()) if c.startswith("!")]
    for field in (
        f for mode in ("fields", "settable", "removable", "grow_only") for f in row.get(mode, ())
    ):
        old, new = (put(resource(row["kinds"][0]), field, value) for value in ("20", "10"))
        if f"!{field}" in row.get("when", ()):
            old = resource(row["kinds"][0])
        old = fulfil(old, [*row.get("when", ()), *exempt_unless])
        new = fulfil(new, [*row.get("when", ()), *row.get("becomes", ()), *exempt_unless])
        assert "immutable-field" in checks({"a": old}, {"a": new}), field


def referrer(row, at):
    """Return a resource that references the target `two` as a row describes."""
    kind = row.get("kinds", ["Thing"])[0]
    data = resource(kind, group=row.get("group", ""))
    if "selector" in row:
        return put(data, f"{at}.{row['selector']}", {"app": "two"})
    data = put(data, ".".join(filter(None, (at, row.get("name")))), "two")
    data = data if "to" in row else put(data, f"{at}.kind", "Target")
    return fulfil(data, [f"{at}.{condition}" for condition in row.get("when", ())])


@pytest.mark.integration
@every_row("references", "reference")
def test_a_reference_that_loses_its_target_warns(row):
    target = resource(row.get("to", "Target"), "two", **POD)
    target = put(target, "metadata.labels.app", "two")
    relabelled = {"target": put(target, "metadata.labels.app", "three")}
    for at in rule_field_paths(row):
        original, upstream = {"target": target}, relabelled if "selector" in row else {}
        local = original | {"own": referrer(row, at)}
        assert "dangling-reference" in checks(original, upstream, local), at


@every_row("references", "generated")
def test_a_generated_resource_is_a_target(row):
    field = {"ConfigMap": "configMapRef", "Secret": "secretRef"}[row["is"]]
    user = put(resource("Pod", "user"), f"spec.containers.*.envFrom.*.{field}.name", "two")
    generator = put(resource(row["kinds"][0]), rule_field_paths(row)[0], "two")
    original, local = {"target": resource(row["is"], "two")}, {"own": user}
    assert "dangling-reference" in checks(original, {}, original | local)
    assert "dangling-reference" not in checks(original, {}, original | local | {"g": generator})


@pytest.mark.integration
@every_row("item_references", "item")
def test_a_reference_to_a_removed_item_is_reported(row):
    def document(*names, **more):
        items = [{"name": name, "run": name} for name in (*names, "other")]
        fields = {row["defined_in"][0]: items, "version": 1} | more
        return {"a": resource("Pod", spec=fields) if row.get("collides") else fields}

    field = row["referenced_by"][0] if row["referenced_by"] else "if"
    name = "compile" if row["referenced_by"] else f"{row['defined_in'][0]}.compile.outputs.done"
    user = {"user": {field: name}}
    if row.get("collides"):
        user = {"containers": [{"name": "app", field: [{"name": name, "mountPath": "/a"}]}]}
    versions = (document("compile"), document(), document("compile", **user))
    result = merge(*({"a.yaml": yaml.safe_dump(version["a"])} for version in versions))
    assert result.warnings or any(decision.kind == "collision" for decision in result.decisions)


# Such edits of one RBAC rule collide instead. test_permissions.py has the examples for roles.
@pytest.mark.integration
@pytest.mark.parametrize(
    "row", [row for row in profiles.rows("permissions", "grant") if "Role" not in row["kinds"]]
)
def test_a_permission_that_only_the_merge_grants_warns(row):
    for at, fields in row["rules"].items():
        first, second = fields[:2]

        def version(*added, at=at, fields=fields):
            rule = {field: ["a", "b"] if field in added else ["a"] for field in fields}
            if "roleRef" in rule:
                rule["roleRef"] = {"kind": "Role", "name": rule["roleRef"][-1]}
            return {"a": put(resource(row["kinds"][0]), f"{at}.*" if at else "", rule)}

        assert "permissions" in checks(version(), version(first), version(second)), at


def violations(example, rows):
    data = {"apiVersion": "v1"} | yaml.safe_load(example)
    [manifest] = split_manifests("a.yaml", yaml.safe_dump(put(data, "metadata.name", "one")))
    return set(combinations._find_violations(manifest, rows))


@pytest.mark.integration
@every_row("validation", "rules")
def test_a_validation_row_rejects_its_example(row):
    rows = profiles.rows("validation", "rules")
    only_selects = {
        key: row[key] for key in ("type", "within", "kinds", "at", "when") if key in row
    }
    without = [only_selects if other is row else other for other in rows]
    assert violations(row["example"], rows) - violations(row["example"], without)


@every_row("validation", "sysctls")
def test_a_sysctl_row_rejects_its_example(row):
    [violation] = violations(row["example"], profiles.rows("validation", "rules"))
    assert row["not_with"] in violation.message
