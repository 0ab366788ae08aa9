"""Generate a package's versions, and find what an update lost."""

import random

import yaml

from tests.support.upstream_repo import kptfile

VERSIONS = 4
KINDS = (
    ("v1", "ConfigMap", "data"),
    ("example.org/v1", "Widget", "spec"),
    ("storage.cnrm.cloud.google.com/v1beta1", "StorageBucket", "spec"),
    ("iam.cnrm.cloud.google.com/v1beta1", "IAMPolicyMember", "spec"),
)
HEADS = ("", "# Licence\n\n", "---\n")
METADATA = ("", "  namespace: shop\n", "  annotations:\n    owner: shop\n")
BLUEPRINT = "  annotations:\n    cnrm.cloud.google.com/blueprint: cnrm/shop/v1\n"
SETTINGS = ("3", "1.10", "true", "'007'", "", "text")
STEP = "sed s/dra[f]t/ready/"
"""The pipeline's only function. Its pattern does not match its own text in the Kptfile."""


def generated_versions(seed):
    """Return the files of each version. Each changes, adds and deletes resources."""
    rng = random.Random(seed)
    settings = {f"s{n}": rng.choice(SETTINGS) for n in range(3)}
    resources = {f"r{n}": _resource(rng, f"r{n}", kind) for n, kind in enumerate(KINDS * 2)}
    versions = []
    for number in range(VERSIONS):
        config = "".join(f"        {key}: {value}\n" for key, value in settings.items())
        pipeline = f"pipeline:\n  mutators:\n    - exec: {STEP}\n      configMap:\n{config}"
        pipeline = f"  annotations:\n    config.kubernetes.io/local-config: true\n{pipeline}"
        files = {f"{name}.yaml": text for name, text in resources.items()}
        versions.append(files | {"Kptfile": kptfile("shop", more=pipeline)})
        settings[rng.choice(list(settings))] = rng.choice(SETTINGS)
        del resources[rng.choice(sorted(resources.keys() - {"r0", "r2"}))]
        for name in rng.sample(list(resources), 3):
            resources[name] = resources[name].replace("size: s", f"size: s{number}")
        resources[f"new{number}"] = _resource(rng, f"new{number}", rng.choice(KINDS))
    return versions


def _resource(rng, name, kind):
    api_version, kind_name, field = kind
    metadata = rng.choice((*METADATA, BLUEPRINT) if "cnrm" in api_version else METADATA)
    stage = "draft" if name == "r0" else "fixed"
    return (
        f"{rng.choice(HEADS)}apiVersion: {api_version}\nkind: {kind_name}\n"
        f"metadata:\n  name: {name}\n{metadata}"
        f"{field}:\n  size: s # by upstream\n  stage: {stage}\n  team: none\n"
    )


def fields_of(files):
    """Return each scalar and list of some YAML files, by resource and path."""
    fields = {}
    for text in files:
        for document in yaml.load_all(text, yaml.BaseLoader):
            if isinstance(document, dict) and "kind" in document:
                name = "" if document["kind"] == "Kptfile" else document["metadata"]["name"]
                _collect(document, (document["kind"], name), fields)
    return fields


def _collect(value, path, fields):
    if not isinstance(value, dict):
        fields[path] = value
        return
    for key, item in value.items():
        _collect(item, (*path, key), fields)


def lost_fields(original, upstream, before, after):
    """Return the fields that an update changed, although upstream did not."""
    deleted = {path[:2] for path in original} - {path[:2] for path in upstream}
    return [
        path
        for path, value in before.items()
        if original.get(path) == upstream.get(path)
        and path[:2] not in deleted
        and path[2] not in ("upstream", "upstreamLock")
        and after.get(path) != value
    ]
