"""The table of post-merge checks. To add a check, write one function and add one entry."""

from __future__ import annotations

from collections.abc import Callable
from importlib import import_module
from typing import Final, NamedTuple

from pkgupdate.kptfile import is_kptfile
from pkgupdate.merge.decisions import Decision, Kind, Rule, Subject
from pkgupdate.merge.judge import Case, note_decision
from pkgupdate.merge.warnings import MergeWarning, under_policy
from pkgupdate.package.changes import PackageMerge, Stats
from pkgupdate.package.checks.context import CheckContext, Finding, kustomizations
from pkgupdate.package.load.links import outside_links


class Note(NamedTuple):
    """The `kept` decision under which reports also list a finding, for compatibility.

    feature: the field of `Refinements` that enables it.
    leads: it precedes the other decisions about the same resource.
    """

    feature: str
    rule: Rule
    subject: Subject = Subject.VALUE
    leads: bool = False


class Check(NamedTuple):
    """An entry of the table.

    function: `module.function` in this folder; it takes a `CheckContext` and yields `Finding`s.
    when: a cheap precondition. The module is imported only if it holds.
    """

    id: str
    function: str
    when: Callable[[CheckContext], object]
    note: Note | None = None

    def run(self, ctx: CheckContext) -> list[Finding]:
        """Return the findings."""
        if not (ctx.is_complete or self.note) or not self.when(ctx):
            return []
        module, name = self.function.split(".")
        return list(getattr(import_module(f"{__package__}.{module}"), name)(ctx))


def _changes(*words: str) -> Callable[[CheckContext], bool]:
    """Require a changed file that contains one of the words, before or after the update."""
    return lambda ctx: any(
        word in side.text(path)
        for path in ctx.changed
        for side in (ctx.local, ctx.result)
        for word in words
    )


def _merged(ctx: CheckContext) -> bool:
    return any(len({r.core for r in merged.unit if r}) == 3 for merged in ctx.merged)


def _collided(ctx: CheckContext) -> bool:
    return any(decision.kind is Kind.COLLISION for decision in ctx.decisions)


def _guessed(ctx: CheckContext) -> bool:
    return any(part.matched_by for d in ctx.decisions for part in (d, *d.parts))


def _unmatched(ctx: CheckContext) -> bool:
    return any(merged.unit.original and not all(merged.unit) for merged in ctx.merged)


def _may_break_pipeline(ctx: CheckContext) -> bool:
    kptfiles = filter(is_kptfile, ctx.result.paths)
    lacks_files = not ctx.local.paths | ctx.upstream.paths <= ctx.result.paths
    return lacks_files and any("configPath" in ctx.result.text(path) for path in kptfiles)


def _local_files(ctx: CheckContext) -> bool:
    return not ctx.local.paths <= ctx.original.paths & ctx.upstream.paths


def _kustomizes(word: str) -> Callable[[CheckContext], bool]:
    """Require a local kustomization that contains the word."""
    return lambda ctx: any(word in ctx.local.text(path) for path in kustomizations(ctx.local).paths)


def _edits(*kinds: str) -> Callable[[CheckContext], bool]:
    return lambda ctx: any(new.kind in kinds for _, new in ctx.resources.edited)


def _removes(ctx: CheckContext) -> bool:
    return bool(ctx.resources.removed) or _changes("Generator:")(ctx)


def _non_krm(ctx: CheckContext) -> bool:
    return any(not m.kind for m in ctx.local.only(ctx.results).manifests)


_ACCESS = Note("follows_contents", Rule.EXCLUSIVE)
_RENAME = Note("follows_contents", Rule.AMBIGUOUS, Subject.RESOURCE, leads=True)
_COPY = Note("follows_files", Rule.AMBIGUOUS, Subject.RESOURCE)
_IMAGE = Note("splits_images", Rule.IMAGE_PARTS)
_DANGLING = Note("follows_contents", Rule.DELETE_EDIT)
_UNLISTED = Note("follows_files", Rule.DELETE_EDIT, Subject.FILE)
_SETTERS = Note("fills_setters", Rule.DERIVED, Subject.RESOURCE)
_NAMESPACE = Note("fills_setters", Rule.DERIVED)

CHECKS: Final = (
    Check("heuristic-match", "guesses.heuristic_matches", _guessed),
    Check("permissions", "permissions.changed_permissions", _merged, _ACCESS),
    Check("possible-rename", "possible_renames.renamed_on_both_sides", _unmatched, _RENAME),
    Check("deleted-returns", "possible_renames.returning_files", _unmatched, _RENAME),
    Check("possible-rename", "possible_renames.possible_successors", _unmatched),
    Check("stale-copy", "files.stale_copies", _local_files, _COPY),
    Check("stale-override", "images.stale_overrides", _changes("image"), _IMAGE),
    Check("unmirrored-image", "images.unmirrored_images", lambda ctx: ctx.changed, _IMAGE),
    Check("dangling-reference", "dangling.ports_and_selectors", _changes("spec"), _DANGLING),
    Check("dangling-reference", "dangling_items.items", lambda ctx: ctx.combined, _DANGLING),
    Check("dangling-reference", "dangling_items.containers", _changes("ontainer"), _DANGLING),
    Check("dangling-reference", "dangling_names.removed_resources", _removes),
    Check("dangling-reference", "dangling_names.removed_keys", _edits("ConfigMap", "Secret")),
    Check("dangling-reference", "dangling_names.new_references", lambda ctx: ctx.restructured),
    Check("dangling-reference", "dangling_names.variables", lambda ctx: ctx.blended),
    Check("immutable-field", "lifecycle.immutable_fields", lambda ctx: ctx.resources.edited),
    Check("destructive-removal", "lifecycle.destructive_removals", _removes),
    Check("destructive-removal", "lifecycle.dropped_versions", _edits("CustomResourceDefinition")),
    Check("invalid-combination", "combinations.invalid_combinations", lambda ctx: ctx.blended),
    Check("stale-override", "images.unused_overrides", _kustomizes("images")),
    Check("stale-override", "patches.shifted_indexes", _kustomizes("target")),
    Check("stale-override", "patches.removed_targets", lambda ctx: ctx.resources.removed),
    Check("stale-override", "helm_values.moved_values", _non_krm),
    Check("stale-override", "helm_values.unused_values", _non_krm),
    Check("deleted-returns", "possible_renames.returning_resources", _unmatched),
    Check("broken-file", "syntax.duplicate_keys", lambda ctx: ctx.changed),
    Check("broken-file", "syntax.unbalanced_templates", _changes("{{")),
    Check("unlisted-file", "files.unlisted_files", _local_files, _UNLISTED),
    Check("dangling-reference", "functions.invalid_pipelines", _may_break_pipeline),
    Check("render-pending", "functions.pending_setters", lambda ctx: ctx.changed, _SETTERS),
    Check("render-pending", "functions.pending_namespace", _changes("name"), _NAMESPACE),
    Check("version-downgrade", "versions.downgrades", _collided),
)


def run_checks(ctx: CheckContext, stats: Stats) -> PackageMerge:
    """Return the merge with the findings of all checks, its decisions sorted by location."""
    leading: list[Decision] = []
    trailing: list[Decision] = []
    notes = {}
    warnings = [
        MergeWarning(d.check, d.file, d.resource, d.path, d.note) for d in ctx.decisions if d.check
    ]
    for check in CHECKS if ctx.results or ctx.merged else ():
        for finding in check.run(ctx):
            ctx.reported.add((check.id, finding.place.file))
            about, place = finding.decision, finding.place
            if not about or about.kind is not Kind.COLLISION:
                warnings.append(
                    MergeWarning(
                        check.id,
                        place.file,
                        place.resource,
                        finding.path,
                        finding.message,
                        finding.hint,
                    )
                )
            if about:
                notes[id(about)] = "; ".join(filter(None, (about.note, finding.message)))
            elif (note := check.note) and getattr(ctx.policy.refinements, note.feature):
                case = Case(finding.place, finding.path, note.subject)
                decision = note_decision(case, note.rule, finding.message)._replace(check=check.id)
                (leading if note.leads else trailing).append(decision)
    own = (d._replace(note=notes[id(d)]) if id(d) in notes else d for d in ctx.decisions)
    decisions = [*leading, *own, *trailing, *outside_links(ctx.changes)]
    decisions.sort(key=lambda decision: (decision.file, decision.resource))
    stats.documents_parsed = sum(source.documents_parsed for source in ctx.sources)
    return PackageMerge(
        list(ctx.changes), decisions, stats, warnings=under_policy(warnings, ctx.policy)
    )
