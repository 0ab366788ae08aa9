"""A document of a file, and what tells which one it is."""

from __future__ import annotations

from collections.abc import Sequence, Set
from functools import cached_property
from typing import Final

from pkgupdate.document.document import BOM
from pkgupdate.document.stream import Part
from pkgupdate.errors import DocumentError
from pkgupdate.merge.rules.setter_patterns import MARK, pattern_at
from pkgupdate.merge.rules.setters import Setters, substitute_incoming
from pkgupdate.package.load.document_text import core_text
from pkgupdate.package.load.identity import Identity, identity_of_part, identity_when_fetched
from pkgupdate.package.load.normalize import without_fetch_marks
from pkgupdate.package.similarity import FILE, Mark, Marks, line_marks, texts_of, value_marks
from pkgupdate.regex import regex

_HASH: Final = regex(r"-[bcdfghkmt2456789]{10}\Z")
"""What kustomize makes of the data, at the end of the name."""
_SETTER: Final = regex(r"\$\{[^}]*\}")
_NO_WORDS: Final = regex(r"\$\{[^}]*\}|-")


class Resource:
    """A document of a file: a resource, or data without identity (`identity` is None).

    as_upstream: the same one as upstream has it, if the setters here fill in other values.
    """

    def __init__(
        self, path: str, index: int, part: Part, as_upstream: Resource | None = None
    ) -> None:
        self.path = path
        self.index = index
        self.part = part
        self.as_upstream = as_upstream

    @cached_property
    def identity(self) -> Identity | None:
        """What it is called now."""
        return identity_of_part(self.part)

    @property
    def is_named(self) -> bool:
        """Can it be told from others of its kind by what it is called?"""
        return self.identity is not None and self.identity.is_named

    @cached_property
    def fetched(self) -> Identity | None:
        """What it was called when it was fetched, as far as a merge comment tells."""
        return identity_when_fetched(self.part, self.identity)

    @cached_property
    def patterns(self) -> tuple[str, str] | None:
        """Its name and namespace, or what they are made of; None if nothing makes them.

        Setters do, and kustomize gives a generated ConfigMap or Secret a new name with new data.
        """
        if not self.identity or not self.identity.is_named:
            return None
        name = namespace = ""
        if MARK in self.part.text:
            name, namespace = (
                pattern_at(self.part.document, "metadata", key) for key in ("name", "namespace")
            )
        if not name and self.identity.kind in ("ConfigMap", "Secret"):
            name = _HASH.sub("-", self.identity.name)
        if namespace or name not in ("", self.identity.name):
            return name or self.identity.name, namespace or self.identity.namespace
        return None

    @property
    def is_named_by_setters(self) -> bool:
        """Do setters make its name, or a part of it?"""
        return self.patterns is not None and "${" in self.patterns[0]

    @cached_property
    def name_setters(self) -> Set[str]:
        """The setters that make its name, or a part of it."""
        return set(_SETTER.findall(self.patterns[0])) if self.patterns else set()

    @cached_property
    def own_name(self) -> str:
        """Its name without what setters make of it: `web` of `web-${env}`. Empty without any."""
        name = self.identity.name if self.identity else ""
        if self.is_named_by_setters and self.patterns:
            name = "-".join(filter(None, _NO_WORDS.split(self.patterns[0])))
        return name

    def as_filled(self, runs: Sequence[Setters]) -> Resource:
        """The same as the functions here fill it in. They see nothing but resources."""
        if not runs or runs[0].are_upstreams or not self.identity or MARK not in self.part.text:
            return self
        try:
            document = self.part.document
        except DocumentError:
            return self
        new = substitute_incoming(document, runs[0])
        if new is document:
            return self
        part = Part(BOM * document.bom + new.text, self.part.name, self.part.first_line)
        return Resource(self.path, self.index, part, self)

    @cached_property
    def core(self) -> str:
        """The text that tells whether it changed."""
        return core_text(self.part.text)

    @cached_property
    def marks(self) -> Marks:
        """What it is compared by: its data, and of a resource its file's name and folder."""
        try:
            marks = value_marks(without_fetch_marks(self.part.document.data))
        except DocumentError:
            marks = line_marks(self.part.text)
        if self.identity:
            folder, _, name = self.path.rpartition("/")
            marks.update([(("", "folder"), folder), (FILE, name)])
        return marks

    @cached_property
    def texts(self) -> Set[Mark]:
        """Those of the marks that tell it from others."""
        return texts_of(self.marks)

    @cached_property
    def role(self) -> str:
        """What a binding grants, empty for others. Kubernetes lets no binding change its role."""
        if not self.identity or self.identity.group != "rbac.authorization.k8s.io":
            return ""
        try:
            data = self.part.document.data
        except DocumentError:
            return ""
        return str(data.get("roleRef", "")) if isinstance(data, dict) else ""

    @property
    def directory(self) -> str:
        """Where its file is."""
        return self.path.rpartition("/")[0]

    @property
    def file_name(self) -> str:
        """What its file is called, without the folder."""
        return self.path.rpartition("/")[2]
