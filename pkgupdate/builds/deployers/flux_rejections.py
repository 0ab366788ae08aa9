"""Find the text of a package on which Flux's `postBuild` fails, however long it has been there.

Invariant: if every `substituteFrom` object is in the repository, and Flux accepts the rest of a
build, then the build has a `Rejection` exactly if Flux cannot expand it in strict mode.

    the package has                                         result
    a name that is not defined, without a default           rejected
    the same, and a `substituteFrom` object is elsewhere    nothing, since that may define it
    text that does not parse                                rejected
    a key of a `substituteFrom` object that is no name      rejected
    a name with a default, or `$$`                          nothing; Flux only rewrites it

No value is read, so a value that makes the expanded YAML invalid is not found.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from typing import Final

from pkgupdate.builds.deployers.envsubst import Use, UseKind, find_uses
from pkgupdate.builds.deployers.flux_uses import (
    annotation_for,
    counts_by_field,
    disables_substitution,
    needs_substitution,
    quote,
    uses_in,
)
from pkgupdate.builds.inputs import BuildInputs
from pkgupdate.builds.kustomize import Builder, BuildSkipped
from pkgupdate.builds.post_build import InvalidKey, Variables
from pkgupdate.builds.remote_parts import add_stand_ins
from pkgupdate.builds.resources import built_resources, name_without_hash
from pkgupdate.document.encoding import decode_lenient
from pkgupdate.references.index import Manifest
from pkgupdate.secrets.printable import printable
from pkgupdate.util.listing import abbreviate_names

_MAX_NAMED: Final = 3
_FATAL_KINDS: Final = {UseKind.REQUIRED: "undefined", UseKind.INVALID: "malformed"}


@dataclass
class Rejection:
    """What Flux fails on in one build, in any of its clusters.

    uses: each with the first resource that has it. resources: all that have one.
    defined: the names that any of the clusters defines.
    """

    build: str
    uses: dict[Use, Manifest] = field(default_factory=dict)
    resources: list[Manifest] = field(default_factory=list)
    keys: set[InvalidKey] = field(default_factory=set)
    defined: set[str] = field(default_factory=set)

    @property
    def note(self) -> str:
        """The problems and their remedies."""
        problems, remedies = "; ".join(self._problems()), " ".join(self._remedies())
        text = f"Flux's `postBuild` rejects the build of {self.build}: {problems}. {remedies}"
        return printable(text.removesuffix("."))

    def _problems(self) -> Iterator[str]:
        for kind, adjective in _FATAL_KINDS.items():
            uses = [use for use in self.uses if use.kind is kind]
            quotes = ", ".join(dict.fromkeys(map(self._quote, uses[:_MAX_NAMED])))
            if len(uses) > _MAX_NAMED:
                quotes += f" and {len(uses) - _MAX_NAMED} more"
            if uses:
                yield f"{adjective} {quotes}"
        if self.keys:
            keys = [f"`{key.name}` in {key.file}" for key in sorted(self.keys)]
            yield f"invalid variable name {_listed(keys)}"

    def _quote(self, use: Use) -> str:
        resource = self.uses[use]
        paths = list(counts_by_field(resource, use)) or [()]
        quotes = (quote(resource, path, use) for path in paths)
        return next(filter(None, quotes), "text in a secret value")

    def _remedies(self) -> Iterator[str]:
        to_escape = [r for r in self.resources if needs_substitution(r, self.defined)]
        to_annotate = [r for r in self.resources if r not in to_escape]
        if to_annotate:
            annotation = annotation_for(to_annotate)
            yield f"To turn substitution off, annotate {_named(to_annotate)} with {annotation}."
        if to_escape:
            place = f"In {_named(to_escape)}, where defined variables are used too"
            yield f"{place}, write `$${{NAME}}` to keep `${{NAME}}`."
        if any(use.is_variable for use in self.uses):
            yield "If Flux should substitute a name, define it in `postBuild`."
        if self.keys:
            yield "Rename or remove each such key."


def _named(resources: Sequence[Manifest]) -> str:
    return _listed([f"{resource.kind}/{name_without_hash(resource)}" for resource in resources])


def _listed(names: Sequence[str]) -> str:
    return abbreviate_names(list(dict.fromkeys(names)), most=_MAX_NAMED)


def rejection_note(
    inputs: BuildInputs, builder: Builder, is_in_package: Callable[[str], bool]
) -> str | None:
    """Build one version of a deployer if Flux may reject the package, and describe that."""
    if not (inputs.deployer.post_build and builder.command):
        return None
    contents = _contents(inputs, is_in_package)
    if not contents:
        return None
    # The team's patches can write into the package's resources.
    contents += (inputs.files[path].content for path in inputs.non_resource_files)
    has_expression = any("${" in decode_lenient(content) for content in contents)
    if not (has_expression or _may_define_variables(inputs, is_in_package)):
        return None
    if not inputs.stand_ins:
        add_stand_ins(inputs, inputs, is_in_package)
    try:
        output = builder.build(
            inputs, is_unrestricted=inputs.is_unrestricted, allows_old_syntax=inputs.has_old_syntax
        )
    except BuildSkipped:
        return None
    built = [] if output.error else built_resources(output, inputs)
    rejection = find_rejection(inputs, built, is_in_package)
    return rejection.note if rejection else None


def find_rejection(
    inputs: BuildInputs, built: Sequence[Manifest], is_in_package: Callable[[str], bool]
) -> Rejection | None:
    """Return what Flux fails on in the package's part of a finished build."""
    post_build = inputs.deployer.post_build
    if post_build is None or all(map(disables_substitution, built)):
        return None
    uses = list(_uses_of_package(inputs, built, is_in_package))
    # The definitions take a search of the whole repository.
    if not (uses or _may_define_variables(inputs, is_in_package)):
        return None
    rejection = Rejection(inputs.folder)
    for variables in map(post_build.variables, post_build.clusters):
        if not (variables.names or variables.elsewhere or post_build.is_always):
            continue  # Flux then leaves all text alone
        rejection.defined |= variables.names
        rejection.keys.update(key for key in variables.invalid_keys if is_in_package(key.file))
        for resource, use in uses:
            if _fails(use, variables):
                rejection.uses.setdefault(use, resource)
                rejection.resources.append(resource)
    rejection.resources = list(dict.fromkeys(rejection.resources))
    return rejection if rejection.uses or rejection.keys else None


def _fails(use: Use, variables: Variables) -> bool:
    may_be_defined = use.text in variables.names or bool(variables.elsewhere)
    return use.kind is UseKind.INVALID or not may_be_defined


def _uses_of_package(
    inputs: BuildInputs, built: Sequence[Manifest], is_in_package: Callable[[str], bool]
) -> Iterator[tuple[Manifest, Use]]:
    """Yield the uses in the package's resources, and those that its generators or patches add."""
    added: set[Use] = set()
    for path in filter(is_in_package, inputs.non_resource_files):
        added.update(find_uses(decode_lenient(inputs.files[path].content)))
    for resource in filter(uses_in, built):
        is_own = bool(resource.file) and is_in_package(resource.file)
        for use in dict.fromkeys(uses_in(resource)):
            if use.kind in _FATAL_KINDS and (is_own or use in added):
                yield resource, use


def _may_define_variables(inputs: BuildInputs, is_in_package: Callable[[str], bool]) -> bool:
    post_build = inputs.deployer.post_build
    return bool(post_build and post_build.may_read_from(_contents(inputs, is_in_package)))


def _contents(inputs: BuildInputs, is_in_package: Callable[[str], bool]) -> list[bytes]:
    return [file.content for path, file in inputs.files.items() if is_in_package(path)]
