"""A document of a file, with the cached properties that identify it."""

from collections.abc import Sequence, Set
from functools import cached_property
from typing import Final

from pkgupdate.document.document import BOM
from pkgupdate.document.stream import Part
from pkgupdate.errors import DocumentError
from pkgupdate.matching.scores import Feature, Features
from pkgupdate.merge.rules.setter_patterns import MARK, setter_pattern_at_path
from pkgupdate.merge.rules.setters import Setters, substitute_into_upstream
from pkgupdate.package.load.document_text import normalize_document_text, split_after_metadata
from pkgupdate.package.load.normalize import without_fetch_metadata
from pkgupdate.package.model.file_types import KUSTOMIZE_GROUP, is_kustomization
from pkgupdate.package.model.identity import Identity, document_identity, identity_when_fetched
from pkgupdate.package.similarity import (
    FILE,
    content_features,
    line_features,
    string_features,
    value_features,
)
from pkgupdate.secrets.encryption import mentions_ciphertext
from pkgupdate.util.regex import regex

_HASH: Final = regex(r"-[bcdfghkmt2456789]{10}\Z")
"""The content hash that kustomize appends to a generated name."""
_SETTER: Final = regex(r"\$\{[^}]*\}")
_NO_WORDS: Final = regex(r"\$\{[^}]*\}|-")


class Resource:
    """A KRM resource, or a non-KRM document (`identity` is None).

    as_upstream: upstream's version, if local setter values were substituted into this one.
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
        """The current group, kind, namespace and name. Ciphertext identifies nothing."""
        return None if self.is_identity_hidden else document_identity(self.part)

    @cached_property
    def is_identity_hidden(self) -> bool:
        """Whether SOPS has encrypted its kind or name, as it does by default."""
        if not mentions_ciphertext(self.part.text):
            return False
        return mentions_ciphertext(str(document_identity(self.part)))

    @property
    def is_named(self) -> bool:
        """Whether a name distinguishes it from other resources of its kind."""
        return self.identity is not None and self.identity.is_named

    @cached_property
    def fetched_identity(self) -> Identity | None:
        """The identity at fetch time, according to its merge comment."""
        return identity_when_fetched(self.part, self.identity)

    @cached_property
    def name_patterns(self) -> tuple[str, str] | None:
        """The name and namespace as setter patterns or without a hash; None if both are literal."""
        if not self.identity or not self.identity.is_named:
            return None
        name = namespace = ""
        through_metadata, _ = split_after_metadata(self.part.text)
        if MARK in through_metadata:
            name, namespace = (
                setter_pattern_at_path(self.part.document, "metadata", key)
                for key in ("name", "namespace")
            )
        if not name and self.identity.kind in ("ConfigMap", "Secret"):
            name = _HASH.sub("-", self.identity.name)
        if namespace or name not in ("", self.identity.name):
            return name or self.identity.name, namespace or self.identity.namespace
        return None

    @property
    def is_named_by_setters(self) -> bool:
        """Whether the name depends on setters."""
        return self.name_patterns is not None and "${" in self.name_patterns[0]

    @cached_property
    def name_setters(self) -> Set[str]:
        """The setters that the name depends on."""
        return set(_SETTER.findall(self.name_patterns[0])) if self.name_patterns else set()

    @cached_property
    def literal_name(self) -> str:
        """The literal part of the name: `web` for `web-${env}`."""
        name = self.identity.name if self.identity else ""
        if self.is_named_by_setters and self.name_patterns:
            name = "-".join(filter(None, _NO_WORDS.split(self.name_patterns[0])))
        return name

    def with_setters_substituted(self, runs: Sequence[Setters]) -> Resource:
        """Substitute the local setter values. Functions never see non-KRM documents."""
        if not runs or runs[0].equals_upstream or not self.identity or MARK not in self.part.text:
            return self
        try:
            document = self.part.document
        except DocumentError:
            return self
        new = substitute_into_upstream(document, runs[0])
        if new is document:
            return self
        part = Part(BOM * document.bom + new.text, self.part.name, self.part.first_line)
        return Resource(self.path, self.index, part, self)

    @cached_property
    def bare_text(self) -> str:
        """The normalized text, for detecting changes."""
        return normalize_document_text(self.part.text)

    @cached_property
    def features(self) -> Features:
        """The values to compare, plus a resource's file name and directory."""
        try:
            features = value_features(without_fetch_metadata(self.part.document.data))
        except DocumentError:
            features = line_features(self.part.text)
        if self.identity:
            folder, _, name = self.path.rpartition("/")
            features.update([(("", "folder"), folder), (FILE, name)])
        return features

    @cached_property
    def content(self) -> Features:
        """The values that distinguish it from other documents of its kind and name."""
        try:
            return content_features(without_fetch_metadata(self.part.document.data))
        except DocumentError:
            return line_features(self.part.text)

    @cached_property
    def key_strings(self) -> Set[Feature]:
        """The features that can identify it."""
        return string_features(self.features)

    @cached_property
    def role_ref(self) -> str:
        """A binding's `roleRef`, which is immutable; '' for other resources."""
        if not self.identity or self.identity.group != "rbac.authorization.k8s.io":
            return ""
        try:
            data = self.part.document.data
        except DocumentError:
            return ""
        return str(data.get("roleRef", "")) if isinstance(data, dict) else ""

    @property
    def is_kustomization(self) -> bool:
        """Whether kustomize reads it. Flux's Kustomization may have such a file name too."""
        if not is_kustomization(self.path) or self.part.is_empty:
            return False
        return self.identity is None or self.identity.group in ("", KUSTOMIZE_GROUP)

    def with_text(self, text: str) -> Resource:
        """Return an edited version, at the same place."""
        return Resource(self.path, self.index, Part(text, self.part.name, self.part.first_line))

    @property
    def directory(self) -> str:
        """The directory of its file."""
        return self.path.rpartition("/")[0]

    @property
    def file_name(self) -> str:
        """The base name of its file."""
        return self.path.rpartition("/")[2]
