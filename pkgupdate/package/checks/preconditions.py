"""Cheap tests that decide whether a check needs to run.

A test may ask whether a word occurs in a text, but not where: that depends on the YAML's style.
"""

import posixpath
from collections.abc import Callable, Iterable
from typing import Any

from pkgupdate import profiles
from pkgupdate.document.merge_comment import is_fetched_copy
from pkgupdate.document.values import MISSING
from pkgupdate.kptfile import is_kptfile
from pkgupdate.kptfile.functions import (
    CONFIG_LOCATION,
    CONFIG_PATHS,
    CONFIG_REFERENCES,
    may_use_fields,
)
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.package.checks.context import CheckContext, kustomization_index
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.references.fields import field_values, value_at_path
from pkgupdate.references.index import ReferenceIndex
from pkgupdate.secrets.encryption import is_encrypted
from pkgupdate.util.file_names import MANIFEST_SUFFIXES
from pkgupdate.util.limits import MIN_PARALLEL_CHARACTERS

Precondition = Callable[[CheckContext], bool]


def changes_file_with_word(*words: str) -> Precondition:
    """Require a changed file that contains one of the words, before or after the update."""
    return lambda ctx: any(
        word in side.text(path)
        for path in ctx.changed_files
        for side in (ctx.local, ctx.result)
        for word in words
    )


def writes_word_in_customized_package(*words: str) -> Precondition:
    """Require local edits, and a changed document that contains one of the words."""
    return lambda ctx: (
        any(word in new.text for new in ctx.changed_documents.after for word in words)
        and bool(ctx.customized_files)
    )


def may_override_settings(ctx: CheckContext) -> bool:
    """Require a changed workload or a new key, and local edits in what a container may read."""
    workloads = [old for old in ctx.changed_documents.before if "containers" in old.text]
    reads_other_files = any(word in old.text for old in workloads for word in ("envFrom", "KeyRef"))
    if reads_other_files or ctx.configs_with_new_keys:
        return _has_edits(ctx, ctx.customized_files)
    return _has_edits(ctx, (old.file for old in workloads))


def may_override_accounts(ctx: CheckContext) -> bool:
    """Require a changed document with a field that pods inherit, and an edited ServiceAccount."""
    workloads = [new.text for new in ctx.changed_documents.after if "containers" in new.text]
    if not workloads:
        return False
    fields = profiles.names("precedence", "account_field")
    has_field = any(field in text for text in workloads for field in fields)
    return has_field and _has_edits_beside(ctx, "ServiceAccount")


def may_override_replicas(ctx: CheckContext) -> bool:
    """Require a new or changed autoscaler, and local edits in a file with `replicas`."""
    kinds = {new.kind for new in ctx.changed_documents.after}
    if not kinds or kinds.isdisjoint(r["kind"] for r in profiles.rows("precedence", "autoscaler")):
        return False
    return _has_edits_beside(ctx, "replicas")


def _has_edits_beside(ctx: CheckContext, word: str) -> bool:
    manifests = (path for path in ctx.customized_files if path.endswith(MANIFEST_SUFFIXES))
    return _has_edits(ctx, (path for path in manifests if word in ctx.local.text(path)))


def merges_image_parts(ctx: CheckContext) -> bool:
    """Require an image that both sides changed."""
    return any(decision.merge_rule is Rule.IMAGE_PARTS for decision in ctx.decisions)


def may_override_resources(ctx: CheckContext) -> bool:
    """Require a resource that is new in its file, and local edits in the same folder."""
    folders = {posixpath.dirname(manifest.file) for manifest in ctx.arriving_resources}
    return bool(folders) and _has_edits(
        ctx, (path for path in ctx.customized_files if posixpath.dirname(path) in folders)
    )


def _has_edits(ctx: CheckContext, paths: Iterable[str]) -> bool:
    """Return whether a manifest differs from the original in more than merge comments."""
    original, _, local = ctx.sources
    return any(
        not is_fetched_copy(local.text(path) or "", original.text(path) or "")
        for path in paths
        if path.endswith(MANIFEST_SUFFIXES)
    )


def edits_kind(*kinds: str) -> Precondition:
    """Require an edited resource of one of the kinds."""
    return lambda ctx: any(new.kind in kinds for _, new in ctx.changed_resources.edited)


def kustomization_contains(word: str) -> Precondition:
    """Require a local kustomization that contains the word."""
    return lambda ctx: any(
        word in ctx.local.text(path) for path in kustomization_index(ctx.local).paths
    )


def changes_files(ctx: CheckContext) -> bool:
    """Require a changed text file."""
    return bool(ctx.changed_files)


def merges_both_sides_of_file(ctx: CheckContext) -> bool:
    """Require a changed file that also differs from upstream's version."""
    return bool(ctx.files_differing_from_upstream)


def both_sides_edit_file(ctx: CheckContext) -> bool:
    """Require a file that both sides edited or deleted, even if the local one stays as it is."""
    return bool(ctx.files_edited_on_both_sides)


def restructures_resources(ctx: CheckContext) -> bool:
    """Require a change to more than labels, images and replicas."""
    return bool(ctx.restructured_resources)


def may_move_references(ctx: CheckContext) -> bool:
    """Require a resource with a namespace that changed in more than labels and images."""
    return any("namespace" in new.text for _, new in ctx.restructured_resources)


def mixes_both_sides_of_resource(ctx: CheckContext) -> bool:
    """Require a resource that differs from both sides."""
    return bool(ctx.resources_from_both_sides)


def edits_resources(ctx: CheckContext) -> bool:
    """Require an edited resource."""
    return bool(ctx.changed_resources.edited)


def removes_resources(ctx: CheckContext) -> bool:
    """Require a removed resource."""
    return bool(ctx.changed_resources.removed)


def removes_resources_or_generators(ctx: CheckContext) -> bool:
    """Require a removed resource, or a changed file with a kustomize generator."""
    return removes_resources(ctx) or changes_file_with_word("Generator")(ctx)


def touches_values(ctx: CheckContext) -> bool:
    """Require a change to non-KRM YAML or to a template that reads Helm values."""
    has_non_krm = any(not m.kind for m in ctx.local.for_files(ctx.results).manifests)
    return has_non_krm or changes_file_with_word(".Values")(ctx)


def changes_kustomization(ctx: CheckContext) -> bool:
    """Require a changed kustomization."""
    return bool(kustomization_index(ctx.local.for_files(ctx.changed_files)).paths)


def merges_labels_list(ctx: CheckContext) -> bool:
    """Require a kustomization with `labels` entries that has parts of both sides."""
    paths = filter(is_kustomization, ctx.files_differing_from_upstream)
    return any("pairs" in ctx.result.text(path) for path in paths)


def merges_resources(ctx: CheckContext) -> bool:
    """Require a resource that differs in all three versions."""
    return any(len({r.bare_text for r in merged.unit if r}) == 3 for merged in ctx.merged)


def has_delete_edit_conflict(ctx: CheckContext) -> bool:
    """Require something that one side deleted and the other edited."""
    return any(d.merge_rule in (Rule.DELETE_EDIT, Rule.EDIT_DELETE) for d in ctx.decisions)


def changes_deleted_config(ctx: CheckContext) -> bool:
    """Upstream changed a file with a ConfigMap or Secret, and it or a part of it stays deleted."""
    absent = (d for d in ctx.decisions if d.is_whole and d.local is MISSING)
    deleted = (d for d in absent if d.original is not MISSING)
    texts = (f"{d.resource}{ctx.sources.upstream.text(d.file)}" for d in deleted)
    return any("Secret" in text or "ConfigMap" in text for text in texts)


def may_change_replaced_config(ctx: CheckContext) -> bool:
    """Require a change to a deleted ConfigMap or Secret, or a new key and an edited workload."""
    if changes_deleted_config(ctx):
        return True
    return bool(ctx.configs_with_new_keys) and _has_edits_beside(ctx, "containers")


def restructures_user_of_secrets(ctx: CheckContext) -> bool:
    """Require a resource that mentions a Secret, and changed in more than labels and images."""
    return any("secret" in new.text.lower() for _, new in ctx.restructured_resources)


def withholds_encrypted_change(ctx: CheckContext) -> bool:
    """Require a withheld change to an encrypted file. A collision names the keys itself."""
    withheld = (d for d in ctx.decisions if d.kind is Kind.WITHHELD and d.is_whole)
    return any(is_encrypted(ctx.sources.local.text(d.file) or "") for d in withheld)


def has_collisions(ctx: CheckContext) -> bool:
    """Require a collision."""
    return any(decision.kind is Kind.COLLISION for decision in ctx.decisions)


def has_heuristic_matches(ctx: CheckContext) -> bool:
    """Require a decision that rests on a heuristic match."""
    return any(part.matched_by for d in ctx.decisions for part in (d, *d.parts))


def has_unmatched_resources(ctx: CheckContext) -> bool:
    """Require an original resource that one side no longer has."""
    return any(merged.unit.original and not all(merged.unit) for merged in ctx.merged)


def both_sides_remove_resource(ctx: CheckContext) -> bool:
    """Require an original resource that neither side has."""
    return any(merged.unit.original and not any(merged.unit[1:]) for merged in ctx.merged)


def withholds_deletion(ctx: CheckContext) -> bool:
    """Require a resource that upstream removed, and that the policy or the user keeps."""
    return any(d.is_whole and d.overruled and d.upstream is MISSING for d in ctx.decisions)


def may_replace_unlisted(ctx: CheckContext) -> bool:
    """Require a removed and an added resource, and a kustomization with local edits."""
    changes = ctx.changed_resources
    if not (changes.removed and changes.added):
        return False
    return _has_edits(ctx, ctx.original.kustomization_files)


def adds_key_to_edited_secret(ctx: CheckContext) -> bool:
    """Require a Secret with a new key, and a file that both sides edited."""
    has_new_key = any(new.kind == "Secret" for new in ctx.configs_with_new_keys)
    return has_new_key and both_sides_edit_file(ctx)


def may_add_generated_secret_key(ctx: CheckContext) -> bool:
    """Require a changed file, a `secretGenerator` and local edits."""
    has_generator = changes_files(ctx) and kustomization_contains("secretGenerator")(ctx)
    return has_generator and bool(ctx.customized_files)


def may_break_pipeline(ctx: CheckContext) -> bool:
    """Require a `configPath`, and a file of either side that the result lacks."""
    kptfiles = filter(is_kptfile, ctx.result.paths)
    lacks_files = not ctx.local.paths | ctx.upstream.paths <= ctx.result.paths
    return lacks_files and any(may_use_fields(ctx.result.text(p), CONFIG_PATHS) for p in kptfiles)


def has_local_files(ctx: CheckContext) -> bool:
    """Require a local file that the original or upstream lacks."""
    return not ctx.local.paths <= ctx.original.paths & ctx.upstream.paths


def has_config_refs(ctx: CheckContext) -> bool:
    """Require a Kptfile with a `configRef`."""
    kptfiles = filter(is_kptfile, ctx.result.paths)
    return any(may_use_fields(ctx.result.text(path), CONFIG_REFERENCES) for path in kptfiles)


def no_precondition(_: CheckContext) -> bool:
    """Require nothing, for a detector that is cheap or reads what `changed_files` ignores."""
    return True


def adds_files(ctx: CheckContext) -> bool:
    """Require a new file."""
    return not ctx.result.paths <= ctx.local.paths


def has_own_pipeline(ctx: CheckContext) -> bool:
    """Require a changed file, and a pipeline that has config files or differs from upstream's."""
    if not ctx.changed_files:
        return False
    for path in filter(is_kptfile, ctx.result.paths):
        if own := _pipeline(ctx.result, path):
            has_config_files = field_values(own, *(f"*.*.{field}" for field in CONFIG_LOCATION))
            if has_config_files or own != _pipeline(ctx.upstream, path):
                return True
    return False


def _pipeline(index: ReferenceIndex, kptfile: str) -> Any:
    text = index.text(kptfile)
    documents = split_manifests(kptfile, text) if "pipeline" in text else ()
    return value_at_path(documents[0].data, "pipeline") if documents else None


def involves_crds(ctx: CheckContext) -> bool:
    """Require a written custom resource, or a changed file with a CRD schema."""
    if any(not new.is_built_in for _, new in ctx.changed_resources.added_and_edited):
        return True
    return any("openAPIV3Schema" in ctx.full_text(change.path) for change in ctx.changes)


def has_large_crds(ctx: CheckContext) -> bool:
    """Require enough text in changed files with CRD schemas to be worth a worker."""
    texts = (ctx.full_text(change.path) for change in ctx.changes)
    return sum(len(text) for text in texts if "openAPIV3Schema" in text) >= MIN_PARALLEL_CHARACTERS


def has_mutators(ctx: CheckContext) -> bool:
    """Require a Kptfile with mutators."""
    return any("mutators" in ctx.result.text(p) for p in filter(is_kptfile, ctx.result.paths))
