"""Detect drift between a package's resources and their live objects."""

from collections.abc import Iterable
from dataclasses import dataclass, field
from enum import StrEnum

from pkgupdate.errors import PatchError
from pkgupdate.package.model.identity import Identity
from pkgupdate.patch.equivalence import ignore_server_changes
from pkgupdate.patch.field_changes import FieldChange, missing_from_live
from pkgupdate.patch.ignore_options import Option, ignore_claim_templates, ignore_status
from pkgupdate.patch.json_values import Map
from pkgupdate.patch.kubernetes_data import ByIdentity, resource_identity
from pkgupdate.patch.maker import PatchMaker
from pkgupdate.secrets.documents import Places, secret_locations

SERVER_OPTIONS: tuple[Option, ...] = (
    ignore_status(),
    ignore_claim_templates(),
    ignore_server_changes(),
)
"""Options that ignore the API server's own changes to an object."""


class State(StrEnum):
    """The result of comparing a live object with the desired one."""

    IN_SYNC = "in-sync"
    DIFFERS = "differs"
    MISSING = "missing"


@dataclass(frozen=True, slots=True)
class Match:
    """The comparison of one desired resource with its live object.

    changes: the fields that differ. patch: the patch to send; empty if none can express the change,
        as with two ports of the same number. secrets: the paths of secret values.
    """

    identity: Identity
    state: State
    changes: tuple[FieldChange, ...] = ()
    patch: Map | None = field(default=None, repr=False)
    secrets: Places = field(default_factory=dict, repr=False)


def match(
    desired: Iterable[Map], live: Iterable[Map], maker: PatchMaker, *options: Option
) -> list[Match]:
    """Compare each desired resource with the live object of the same identity, in order.

    `options` apply in addition to `SERVER_OPTIONS`. Raises the errors of `PatchMaker.calculate`.
    """
    objects = ByIdentity((resource_identity(resource), resource) for resource in live)
    return [
        _compare_with_live(resource, identity, objects.find(identity), maker, options)
        for resource in desired
        if (identity := resource_identity(resource)) is not None
    ]


def _compare_with_live(
    desired: Map,
    identity: Identity,
    live: Map | None,
    maker: PatchMaker,
    options: tuple[Option, ...],
) -> Match:
    if live is None:
        return Match(identity, State.MISSING)
    try:
        result = maker.calculate(live, desired, *options, *SERVER_OPTIONS)
    except PatchError as error:
        error.where = error.where._replace(resource=str(identity))
        raise
    found = tuple(result.changes()) or tuple(
        missing_from_live(result.modified, result.result, result.schema)
    )
    if not found:
        return Match(identity, State.IN_SYNC)
    return Match(identity, State.DIFFERS, found, result.patch, secret_locations((live, desired)))
