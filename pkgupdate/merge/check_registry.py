"""The table of post-merge checks, in the order of reports.

To add a check, write one function in `package/checks/` and add one entry here. The table lives
below that package because the policy file is validated against it.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, NamedTuple

from pkgupdate.merge.decisions import Rule, Subject


class Note(NamedTuple):
    """The `kept` decision under which reports also list a finding, for compatibility.

    feature: the field of `Refinements` that enables it.
    leads: it precedes the other decisions about the same resource.
    """

    feature: str
    rule: Rule
    subject: Subject = Subject.VALUE
    leads: bool = False


class Probe(NamedTuple):
    """A function that takes a `CheckContext` and yields `Finding`s.

    function: `module.function` in `package/checks/`.
    when: a precondition of `package/checks/stage.py` and its arguments, separated by spaces. The
        module is imported only if it holds.
    """

    function: str
    when: str = "changed"
    note: Note | None = None


class Check(NamedTuple):
    """A type of warning: its public name, its default remedy and the functions that detect it."""

    id: str
    hint: str
    probes: Sequence[Probe]


_ACCESS = Note("follows_contents", Rule.EXCLUSIVE)
_RENAME = Note("follows_contents", Rule.AMBIGUOUS, Subject.RESOURCE, leads=True)
_COPY = Note("follows_files", Rule.AMBIGUOUS, Subject.RESOURCE)
_IMAGE = Note("splits_images", Rule.IMAGE_PARTS)
_DANGLING = Note("follows_contents", Rule.DELETE_EDIT)
_UNLISTED = Note("follows_files", Rule.DELETE_EDIT, Subject.FILE)
_SETTERS = Note("fills_setters", Rule.DERIVED, Subject.RESOURCE)
_NAMESPACE = Note("fills_setters", Rule.DERIVED)

CHECKS: Final = (
    Check(
        "immutable-field",
        "Delete and recreate the resource, or protect the field.",
        [
            Probe("lifecycle.immutable_fields", "edited"),
            Probe("kustomize_output.selector_labels", "changes commonLabels includeSelectors"),
        ],
    ),
    Check(
        "destructive-removal",
        "Back up or migrate the data before pruning, or protect the resource.",
        [
            Probe("lifecycle.destructive_removals", "removes"),
            Probe("lifecycle.dropped_versions", "edits CustomResourceDefinition"),
            Probe("kustomize_output.unlisted_resources", "changed_kustomization"),
        ],
    ),
    Check(
        "invalid-combination",
        "Change or remove one of the fields.",
        [Probe("combinations.invalid_combinations", "blended")],
    ),
    Check(
        "dangling-reference",
        "Change the reference, or keep its target.",
        [
            Probe("dangling.ports_and_selectors", "changes spec", _DANGLING),
            Probe("dangling_items.items", "combined", _DANGLING),
            Probe("dangling_items.containers", "changes ontainer", _DANGLING),
            Probe("dangling_names.removed_resources", "removes"),
            Probe("dangling_names.removed_keys", "edits ConfigMap Secret"),
            Probe("dangling_names.new_references", "restructured"),
            Probe("dangling_names.variables", "blended"),
            Probe("functions.invalid_pipelines", "may_break_pipeline"),
            Probe("functions.removed_configs", "config_refs"),
        ],
    ),
    Check(
        "stale-namespace",
        "Change the namespace, or add set-namespace to the pipeline.",
        [Probe("namespaces.vacated_namespaces", "customizes namespace")],
    ),
    Check(
        "stale-override",
        "Adapt the override to the new version.",
        [
            Probe("images.stale_overrides", "changes image", _IMAGE),
            Probe("images.unused_overrides", "kustomizes images"),
            Probe("patches.shifted_indexes", "kustomizes target"),
            Probe("patches.removed_targets", "removed"),
            Probe("helm_values.moved_values", "non_krm"),
            Probe("helm_values.unused_values", "non_krm"),
            Probe("patches.replica_counts", "removed"),
        ],
    ),
    Check(
        "deleted-returns",
        "Delete it again if you do not want it.",
        [
            Probe("possible_renames.returning_files", "unmatched", _RENAME),
            Probe("possible_renames.returning_resources", "unmatched"),
        ],
    ),
    Check(
        "broken-file",
        "Fix the file before you deploy it.",
        [
            Probe("syntax.duplicate_keys", "changed"),
            Probe("syntax.unbalanced_templates", "changes {{"),
        ],
    ),
    Check(
        "permissions",
        "Review the merged rules and subjects.",
        [Probe("permissions.changed_permissions", "merged", _ACCESS)],
    ),
    Check(
        "heuristic-match",
        "Check that they are the same thing. `--matching exact` makes this collide.",
        [Probe("guesses.heuristic_matches", "guessed")],
    ),
    Check(
        "possible-rename",
        "If they are the same, move the edits over and keep only one.",
        [
            Probe("possible_renames.renamed_on_both_sides", "unmatched", _RENAME),
            Probe("possible_renames.possible_successors", "unmatched"),
        ],
    ),
    Check(
        "stale-copy",
        "Repeat the changes in the copy if it needs them.",
        [Probe("files.stale_copies", "local_files", _COPY)],
    ),
    Check(
        "unmirrored-image",
        "Mirror the image and change the reference.",
        [Probe("images.unmirrored_images", "changed", _IMAGE)],
    ),
    Check(
        "unlisted-file",
        "List it in a kustomization, or delete it.",
        [Probe("files.unlisted_files", "local_files", _UNLISTED)],
    ),
    Check(
        "version-downgrade",
        "Keep the local value, or use --prefer-newer.",
        [Probe("versions.downgrades", "collided")],
    ),
    Check(
        "render-pending",
        "Run `pkgupdate render` and review the result.",
        [
            Probe("functions.pending_setters", "changed", _SETTERS),
            Probe("functions.pending_namespace", "changes name", _NAMESPACE),
        ],
    ),
)
