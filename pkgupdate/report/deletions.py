"""Word the commands that delete what an update leaves in the cluster."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator
from shlex import join
from typing import Final, NamedTuple

from pkgupdate import profiles
from pkgupdate.planning.record import Caution, ClusterObject

TITLE: Final = "Left in the cluster"
EXPLANATION: Final = "unless your deployer prunes, delete these after you apply the update"
CUSTOM_RISK: Final = "its controller may delete what it manages, such as a database"
_KUSTOMIZED_ADVICE: Final = (
    "a kustomization may rename these or use them as patches, so compare its builds first"
)
_ORDER: Final = (
    Caution.NONE,
    Caution.CUSTOM,
    Caution.HOLDS_DATA,
    Caution.KUSTOMIZED,
    Caution.IN_USE,
)


class DeletionStep(NamedTuple):
    """Advice on some objects: their `command`, or only their `names` if none would be safe."""

    advice: str
    command: str = ""
    names: str = ""

    @property
    def shell_line(self) -> str:
        """The step with its advice as a comment."""
        if self.command:
            return f"{self.command}   # {self.advice}"
        return f"# {self.advice}: {self.names}"


def deletion_steps(deletions: Iterable[ClusterObject]) -> Iterator[DeletionStep]:
    """Yield the delete commands. Those that can destroy data are separate, and say so."""
    groups: dict[tuple[str, bool], list[ClusterObject]] = defaultdict(list)
    in_use = []
    for old in sorted(deletions, key=lambda old: (_ORDER.index(old.caution), old.kind)):
        if old.caution == Caution.IN_USE:
            in_use.append(old)
        else:
            groups[_risk(old), old.is_kustomized or old.caution == Caution.KUSTOMIZED].append(old)
    for (risk, is_kustomized), objects in groups.items():
        if is_kustomized:
            names = ", ".join(sorted(map(_name_with_namespace, objects)))
            yield DeletionStep("; ".join(filter(None, (risk, _KUSTOMIZED_ADVICE))), names=names)
        else:
            advice = risk or "removes what the package no longer has"
            yield DeletionStep(advice, delete_command(objects))
    if in_use:
        advice = "removed from the package but still in use, so keep in the cluster"
        yield DeletionStep(advice, names=join(sorted(map(_kubectl_name, in_use))))


def effect_of_deleting(kind: str) -> str:
    """Return what happens to data if an object is deleted; empty if its kind holds none."""
    return str(profiles.rows("lifecycle", "destructive")[0]["effects"].get(kind, ""))


def _risk(old: ClusterObject) -> str:
    if old.caution == Caution.HOLDS_DATA:
        return f"removed, but back it up first: this {effect_of_deleting(old.kind)}"
    return f"removed, but check first: {CUSTOM_RISK}" if old.caution == Caution.CUSTOM else ""


def delete_command(objects: Iterable[ClusterObject]) -> str:
    """Return one `kubectl delete` for each namespace; empty without objects."""
    by_namespace = defaultdict(list)
    for deletion in objects:
        by_namespace[deletion.namespace].append(_kubectl_name(deletion))
    commands = []
    for namespace, names in sorted(by_namespace.items()):
        scope = ["-n", namespace] if namespace else []
        commands.append(join(["kubectl", "delete", "--ignore-not-found", *scope, *sorted(names)]))
    return " && ".join(commands)


def _kubectl_name(deletion: ClusterObject) -> str:
    kind = ".".join(filter(None, (deletion.kind.lower(), deletion.group)))
    return f"{kind}/{deletion.name}"


def _name_with_namespace(deletion: ClusterObject) -> str:
    name = _kubectl_name(deletion)
    return f"{name} in {deletion.namespace}" if deletion.namespace else name
