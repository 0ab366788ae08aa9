"""Renew the generated values whose purpose is to change: restart annotations and names of Jobs.

`helm upgrade` renews them every time. An update does so only if something must run again, so
repeating it changes nothing:

    the new render changes                  `rollme: x7k2p`, or a checksum    Job `migrate-x7k2p`
    nothing, or only resources' labels      kept                              kept
    a ConfigMap or Secret that it uses      renewed                           renewed
    one that has a generated value          renewed                           kept, unless used
    its own `spec`                          kept; the pods restart anyway     renewed
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from typing import Final

from pkgupdate.document.document import Document
from pkgupdate.document.merge_comment import add_merge_comment, read_merge_comment
from pkgupdate.errors import DocumentError
from pkgupdate.package.model.identity import Identity
from pkgupdate.references.mentions import mentions_name
from pkgupdate.secrets.documents import hide_secrets
from pkgupdate.sources.generated_value import GeneratedValue, write_kept_values
from pkgupdate.sources.masking import PLACEHOLDER
from pkgupdate.sources.previous_values import PreviousResources, list_resources
from pkgupdate.sources.private_text import is_checksum, is_restart_annotation, is_time_or_number
from pkgupdate.sources.scalars import (
    decoded_entries,
    secret_scalars,
    split_into_documents,
    walk_scalars,
    with_document_texts,
)
from pkgupdate.sources.source import Files

_NAME: Final = ("metadata", "name")


class Triggers:
    """The restart annotations and names of Jobs among the generated values of a render."""

    def __init__(self, generated: Sequence[GeneratedValue], previous: PreviousResources) -> None:
        self._generated, self._previous = generated, previous
        self._uses_by_job = {
            value: _uses_of_name(value, generated) for value in generated if _is_job_name(value)
        }
        uses = {use for of_job in self._uses_by_job.values() for use in of_job}
        self._annotations = _restart_annotations([v for v in generated if v not in uses])
        # A script that mentions a Job may also have a password.
        name_words = {word for name in self._uses_by_job for word in name.generated_words}
        only_names = (use for use in uses if name_words.issuperset(use.generated_words))
        self.values = {*only_names, *self._annotations}

    def keep(self, kept_words: Mapping[str, str]) -> None:
        """Keep each one's own value. Two may share a time, of which only one was renewed."""
        for annotation in self._annotations:
            annotation.apply_kept_values({**kept_words, **annotation.previous_words})
        for name in self._uses_by_job:
            self._set_name(name, {**kept_words, **name.previous_words})

    def renew(self, first: Files, kept_words: Mapping[str, str]) -> Files:
        """Return the first render with the kept values, but new triggers where they are due."""
        files = write_kept_values(first, self._generated)
        waiting = set(self.values)
        # A Job's new name also changes the Job or the ConfigMap that mentions it.
        while waiting and (due := [value for value in self._due(files) if value in waiting]):
            waiting.difference_update(due)
            for value in due:
                if value in self._uses_by_job:
                    new_words = {word: word for word in value.generated_words}
                    self._set_name(value, {**kept_words, **new_words})
                else:
                    value.result = value.scalar.text
            files = write_kept_values(first, self._generated)
        for name in self._uses_by_job:
            files = self._with_first_name(name, files)
        return files

    def _set_name(self, name: GeneratedValue, words: Mapping[str, str]) -> None:
        for use in self._uses_by_job[name]:
            use.apply_kept_values(words)

    def _due(self, files: Files) -> Iterator[GeneratedValue]:
        configs = list(self._changed_configs(files))

        def reads_changed_config(value: GeneratedValue) -> bool:
            return any(_mentions(value.document, identity.name) for _, identity in configs)

        # A checksum that differs between renders covers a generated value, but which is unknown.
        with_generated = {(value.file, value.identity.kind) for value in self._generated}
        may_be_covered = any((file, identity.kind) in with_generated for file, identity in configs)
        for annotation in self._annotations:
            if _is_immutable(annotation):
                continue
            if may_be_covered or reads_changed_config(annotation):
                yield annotation
        for name in self._uses_by_job:
            old = self._previous.find_counterpart(name.file, name.identity)
            new = split_into_documents(files[name.file])[name.part].document
            if old and (_differ(_spec(old), _spec(new)) or reads_changed_config(name)):
                yield name

    def _changed_configs(self, files: Files) -> Iterator[tuple[str, Identity]]:
        """Yield the ConfigMaps and Secrets with changed data, under their names in the render."""
        names = (value for value in self._generated if value.steps == _NAME)
        rendered_names = {name.result: name.scalar.text for name in names}
        for file, kept, part in list_resources(files):
            if kept.kind not in ("Secret", "ConfigMap"):
                continue
            identity = kept._replace(name=rendered_names.get(kept.name, kept.name))
            old = self._previous.find_counterpart(file, identity)
            with suppress(DocumentError):
                if old and _differ(decoded_entries(old), decoded_entries(part.document)):
                    yield file, identity

    def _with_first_name(self, name: GeneratedValue, files: Files) -> Files:
        """Put a renamed Job's first name in its merge comment, so that local edits follow it."""
        old = self._previous.find_counterpart(name.file, name.identity)
        if not old:
            return files
        _, first_name = read_merge_comment(old.text) or ("", name.old)
        if first_name in ("", name.result) or PLACEHOLDER.search(first_name):
            return files
        texts = [part.text for part in split_into_documents(files[name.file])]
        texts[name.part] = add_merge_comment(texts[name.part], name.identity.namespace, first_name)
        return {**files, name.file: with_document_texts(files[name.file], texts)}


def _is_job_name(value: GeneratedValue) -> bool:
    return value.identity.kind == "Job" and value.steps == _NAME


def _uses_of_name(
    name: GeneratedValue, generated: Sequence[GeneratedValue]
) -> list[GeneratedValue]:
    """Return a Job's name, and the values that mention it, as `kubectl wait job/NAME` does."""
    uses = [value for value in generated if mentions_name(value.text, name.text)]
    # If a claim or a Secret has the same name, it must keep it, and so must its references.
    has_namesake = any(use.steps == _NAME and use is not name for use in uses)
    return [name] if has_namesake else uses


def _restart_annotations(values: Sequence[GeneratedValue]) -> list[GeneratedValue]:
    """Leave out those that repeat something that is kept, such as a token or a selector."""
    candidates = [value for value in values if _may_restart_pods(value)]
    others = (value for value in values if not is_restart_annotation(value.steps, value.text))
    kept_words = {word for value in others for word in value.generated_words}
    annotations = []
    for value in candidates:
        # All times of a render are equal, without being related.
        is_time = value.steps[-2] == "annotations" and is_time_or_number(value.text)
        if is_time or kept_words.isdisjoint(value.generated_words):
            annotations.append(value)
    return annotations


def _may_restart_pods(value: GeneratedValue) -> bool:
    if is_checksum(value.steps, value.text):
        return True
    if value.steps[:1] == ("metadata",):  # of the resource itself, so in no pod template
        return False
    return is_restart_annotation(value.steps, value.text) and not _is_credential(value)


def _is_credential(value: GeneratedValue) -> bool:
    """A sidecar may take its token from an annotation. Only `--rotate` replaces that."""
    document = value.document
    return value.scalar in secret_scalars(document.root, hide_secrets(document.data))


def _is_immutable(annotation: GeneratedValue) -> bool:
    """A new time in a Job's pod template restarts nothing: the API server refuses the change."""
    return annotation.identity.kind == "Job" and not is_checksum(annotation.steps, annotation.text)


def _spec(job: Document) -> dict[str, str]:
    scalars = walk_scalars(job.root)
    return {"/".join(steps): scalar.text for steps, scalar in scalars if steps[0] == "spec"}


def _differ(before: Mapping[str, str], after: Mapping[str, str]) -> bool:
    """Of a secret that the team edited, the base has only a digest, which proves no change."""
    for key in before.keys() | after.keys():
        is_masked = PLACEHOLDER.search(before.get(key, ""))
        if before.get(key) != after.get(key) and not is_masked:
            return True
    return False


def _mentions(workload: Document, name: str) -> bool:
    """Return whether a pod refers to a name, as in a volume or `--configmap=shop/web`."""
    word = re.compile(rf"(?<![\w.-]){re.escape(name)}(?![\w.-])")
    for steps, scalar in walk_scalars(workload.root):
        is_label = "metadata" in steps or "selector" in steps
        if not is_label and word.search(scalar.text):
            return True
    return False
