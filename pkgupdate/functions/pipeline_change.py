"""Decide whether a pipeline changed, and which steps. Every command asks this module.

Steps correspond as they do in the pipeline merge, so two steps of one function stay apart:

    before                      after                       outdated    added
    labels(a), labels(b)        labels(a)                   labels(b)   -
    labels(a)                   labels(a, c), namespace     labels(a)   namespace
    labels(a), namespace        namespace, labels(a)        both        -
    setters(file)               a new comment in the file   -           -
"""

from collections.abc import Callable, Sequence
from functools import cached_property
from typing import NamedTuple

from pkgupdate.document.kubernetes_values import kubernetes_data
from pkgupdate.functions.resources import FileResource, Resources
from pkgupdate.functions.steps import read_items, steps_in_order
from pkgupdate.kptfile import is_kptfile
from pkgupdate.kptfile.steps import PipelineStep
from pkgupdate.package.model.sources import texts_of
from pkgupdate.package.model.step_configs import (
    config_documents,
)
from pkgupdate.package.tree import Tree
from pkgupdate.patch.json_values import Map
from pkgupdate.patch.kubernetes_data import is_local_config


class _Match(NamedTuple):
    """One step in both versions."""

    old: PipelineStep
    new: PipelineStep


class PipelineChange:
    """The mutators of two versions of a package; true if they differ.

    normalize: removes the differences between two entries that do not matter to the caller.
    Raises PackageError for a pipeline that kpt rejects.
    """

    def __init__(self, before: Tree, after: Tree, normalize: Callable[[Map], Map] = dict) -> None:
        self._normalize = normalize
        self.before, self.after = before, after
        self.old_steps, self.steps = steps_in_order(before), steps_in_order(after)

    def __bool__(self) -> bool:
        return bool(self.outdated or self.added_or_changed)

    @cached_property
    def has_other_settings(self) -> bool:
        """Whether the steps differ, or the values that they read from other resources."""
        if self:
            return True
        return _other_inputs(self.old_steps, self.before) != _other_inputs(self.steps, self.after)

    def successor(self, step: PipelineStep) -> PipelineStep | None:
        """Return the new version of an old step; None if it was removed."""
        return next((match.new for match in self._matches if match.old == step), None)

    @cached_property
    def added(self) -> list[PipelineStep]:
        """The steps that have no earlier version."""
        successors = [match.new for match in self._matches]
        return [step for step in self.steps if step not in successors]

    @cached_property
    def added_or_changed(self) -> list[PipelineStep]:
        """The new steps that cannot have run yet."""
        unchanged = [match.new for match in self._unchanged]
        return [step for step in self.steps if step not in unchanged]

    @cached_property
    def outdated(self) -> list[PipelineStep]:
        """The old steps whose output a fresh render may lack."""
        order = [self.steps.index(match.new) for match in self._matches]
        if order != sorted(order):  # a different step may now have the last word
            return self.old_steps
        unchanged = [match.old for match in self._unchanged]
        return [step for step in self.old_steps if step not in unchanged]

    @cached_property
    def _unchanged(self) -> list[_Match]:
        return [match for match in self._matches if self._is_unchanged(match)]

    def _is_unchanged(self, match: _Match) -> bool:
        old, new = match
        if self._normalize(old.entry) != self._normalize(new.entry):
            return False
        return config_resources(old, self.before) == config_resources(new, self.after)

    @cached_property
    def _matches(self) -> list[_Match]:
        matches = []
        for kptfile in dict.fromkeys(step.kptfile for step in self.old_steps):
            old = [step for step in self.old_steps if step.kptfile == kptfile]
            new = [step for step in self.steps if step.kptfile == kptfile]
            if new:
                matches += self._match_steps(kptfile, old, new)
        return matches

    def _match_steps(
        self, kptfile: str, old: Sequence[PipelineStep], new: Sequence[PipelineStep]
    ) -> list[_Match]:
        if [step.entry for step in old] == [step.entry for step in new]:
            return list(map(_Match, old, new))
        from pkgupdate.kptfile.pipeline import match_mutators

        before, after = (read_items(tree, kptfile)[0] for tree in (self.before, self.after))
        positions = match_mutators(before.document, after.document)
        matches: list[_Match] = []
        for step in old:
            position = positions.get(step.position)
            # A name may pass to a different function, which does not take over the output.
            matches += (
                _Match(step, s) for s in new if (s.position, s.name) == (position, step.name)
            )
        return matches


def _other_inputs(steps: Sequence[PipelineStep], tree: Tree) -> list[object]:
    """A step may read any local-config resource, and a replacement any field."""
    if not steps:
        return []
    from pkgupdate.functions.replacements import source_values

    resources = Resources(tree)
    inputs: list[object] = [item.read() for item in local_configs(resources)]
    for step in steps:
        if step.name == "apply-replacements":
            readable = [item.read() for item in resources.in_directory(step.directory)]
            inputs += (source_values(readable, config) for config in config_resources(step, tree))
    return inputs


def local_configs(resources: Resources) -> list[FileResource]:
    """Return the resources that only functions read, except for Kptfiles."""
    items = (item for item in resources.items if not is_kptfile(item.path))
    return [item for item in items if is_local_config(item.read())]


def config_resources(step: PipelineStep, tree: Tree) -> list[Map]:
    """Return the data of a config that is outside the Kptfile."""
    configs = config_documents(step, texts_of(tree))
    return [kubernetes_data(d, keeps_words=True) for _, d in configs]
