"""Report a Secret's key that a workload needs from this update on, and that cannot be found.

A pod does not start without such a key. Upstream makes `web` read the key `salt` of `db`:

    the Secret `db`                                       result
    has `salt`, even as ciphertext                        nothing
    is encrypted with SOPS, and lacks it                  a warning
    lacks it, although upstream's has it                  a warning
    lacks it upstream too, so the program writes it       nothing
    is outside the package, which already used it         a warning
    is outside the package, and new to it                 nothing; see `report/needed_secrets.py`
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Set
from typing import Final

from pkgupdate.package.checks.absent_configs import new_keys_of_absent_configs
from pkgupdate.package.checks.config_sources import (
    Config,
    added_keys,
    config_reads,
    generating_sources,
    secret_definitions,
    secrets_named,
)
from pkgupdate.package.checks.context import CheckContext, Finding, place_of
from pkgupdate.package.checks.dangling_names import data_keys
from pkgupdate.references.index import Manifest, secret_references
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.util.listing import abbreviate_names

_SECRET: Final = "Secret"
_MAX_NAMED: Final = 8
_ENCRYPTED_LACKS: Final = "your encrypted file lacks"
_ADD_WITH_SOPS: Final = "Add it to the Secret with sops before you deploy."
_ADD_OUTSIDE: Final = "Check that the Secret has it, wherever you keep that, before you deploy."
_ADD: Final = "Add it to the Secret before you deploy."


def missing_required_keys(ctx: CheckContext) -> Iterator[Finding]:
    """Report once for each workload and Secret. Namespaces are ignored: a copy often has others."""
    if not ctx.original.paths:  # a first fetch
        return
    for old, new in ctx.restructured_resources:
        if not _may_read_secrets(new) or ctx.is_ignored(new.file):
            continue
        before = _required_keys([old] if old else [])
        for name, keys in _required_keys([new]).items():
            if new_keys := keys - before[name]:
                yield from _report_missing(ctx, new, name, new_keys)


def _report_missing(
    ctx: CheckContext, workload: Manifest, name: str, keys: Set[str]
) -> Iterator[Finding]:
    secrets = secret_definitions(ctx, name)
    missing = keys - data_keys(secrets)
    if not missing:
        return
    if any(is_encrypted(secret.text) for secret in secrets):
        problem, hint = _ENCRYPTED_LACKS, _ADD_WITH_SOPS
    elif secrets:
        missing &= data_keys(secrets_named(ctx.upstream, name))
        problem, hint = "this copy lacks", _ADD
    else:
        missing = _unknown_outside_keys(ctx, name, missing)
        problem, hint = "cannot be found in this package", _ADD_OUTSIDE
    if missing:
        message = f"now needs {_listed(missing)} of the Secret `{name}`, which {problem}"
        yield Finding(place_of(workload), message, hint=hint)


def new_keys_of_encrypted_secrets(ctx: CheckContext) -> Iterator[Finding]:
    """Report upstream's new keys if a workload takes all keys, as with `envFrom` or a volume."""
    for (kind, name), keys in added_keys(ctx).items():
        if kind != _SECRET:
            continue
        secrets = secret_definitions(ctx, name)
        missing = keys - data_keys(secrets)
        if not missing or not any(is_encrypted(secret.text) for secret in secrets):
            continue
        for workload in ctx.result.restrict_to_files_with_words({name}).manifests:
            if _may_read_secrets(workload) and _takes_all_keys(workload, name):
                # A key that it also requires by name has its own warning.
                unnamed = missing - _required_keys([workload])[name]
                if unnamed:
                    message = f"reads the whole Secret `{name}`, to which upstream adds"
                    message += f" {_listed(unnamed)}, which {_ENCRYPTED_LACKS}"
                    yield Finding(place_of(workload), message, hint=_ADD_WITH_SOPS)


def _takes_all_keys(workload: Manifest, name: str) -> bool:
    whole = (reference for reference in config_reads(workload) if not reference.key)
    return any((reference.kind, reference.name) == (_SECRET, name) for reference in whole)


def _listed(keys: Set[str]) -> str:
    noun = "key" if len(keys) == 1 else "keys"
    return f"the {noun} " + abbreviate_names([f"`{key}`" for key in sorted(keys)], most=_MAX_NAMED)


def _unknown_outside_keys(ctx: CheckContext, name: str, keys: Set[str]) -> Set[str]:
    """Return the keys that nothing shows to exist, of a Secret that the result does not define."""
    mentioning = ctx.local.restrict_to_files_with_words({name}).manifests
    workloads = [manifest for manifest in mentioning if _may_read_secrets(manifest)]
    uses = (ref for w in workloads for ref in secret_references(w, with_optional=True))
    if not any(reference.name == name for reference in uses):
        return set()
    # A pod that runs with a key shows that it exists.
    unknown = set(keys) - _required_keys(workloads)[name]
    secret = Config(_SECRET, name)
    if any(detector is new_keys_of_absent_configs for detector, _ in ctx.reported):
        unknown -= added_keys(ctx).get(secret, set())
    sources = generating_sources(ctx.result, {secret}).get(secret, [])
    return unknown.difference(*(source.keys for source in sources))


def _may_read_secrets(manifest: Manifest) -> bool:
    return "ontainers" in manifest.text and "secret" in manifest.text.lower()


def _required_keys(workloads: Iterable[Manifest]) -> defaultdict[str, set[str]]:
    keys = defaultdict(set)
    for workload in workloads:
        for reference in secret_references(workload):
            if reference.key:
                keys[reference.name].add(reference.key)
    return keys
