"""Write a fleet's inventory from the packages found in its repositories."""

import io
from collections.abc import Iterable
from typing import TYPE_CHECKING, Any

from pkgupdate.fleet.inventory import API_VERSION, KIND, Member

if TYPE_CHECKING:
    from pkgupdate.fleet.survey import Survey

_NEW = f"""\
apiVersion: {API_VERSION}
kind: {KIND}
metadata:
  name: fleet
  annotations:
    config.kubernetes.io/local-config: "true"
repositories: []
"""


def add_to_inventory(text: str, surveys: Iterable[Survey]) -> str:
    """Add the discovered packages to an inventory's `text`, which is empty for a new one.

    A known repository gains only packages that its globs miss. Credentials are dropped from new
    URLs. Comments are preserved.
    """
    from ruamel.yaml import YAML

    yaml = YAML()
    yaml.width = 4096
    yaml.preserve_quotes = True
    data = yaml.load(text or _NEW)
    known: list[dict[str, Any]] = data["repositories"]
    if not known:
        known = data["repositories"] = []  # replaces `[]` by a block list
    members = {Member(member["url"]).key: member for member in reversed(known)}
    for survey in surveys:
        found = [fork.directory or "." for fork in survey.forks]
        member = members.get(survey.member.key)
        if member is None:
            if found:
                known.append({"url": survey.member.name, "packages": found})
        elif "packages" in member:
            globs = survey.member._replace(packages=tuple(map(str, member["packages"])))
            member["packages"] += [
                directory for directory in found if not globs.includes_package(directory)
            ]
    written = io.StringIO()
    yaml.dump(data, written)
    return written.getvalue()
