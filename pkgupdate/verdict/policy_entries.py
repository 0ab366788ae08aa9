"""Write the entries of a policy file that reports and hints propose."""

import glob
import json
import re
from typing import NamedTuple

from pkgupdate.secrets.documents import HIDDEN


class PolicyEntry(NamedTuple):
    """One item of a list in a policy file: the list's key, and the item in flow style."""

    key: str
    item: str

    def for_one_package(self) -> PolicyEntry:
        """Return the entry that no other package inherits."""
        return self._replace(item=f"{self.item.removesuffix('}')}, inherit: false}}")


def ignoring_entry(check: str, place: str) -> PolicyEntry:
    """Return the entry that accepts a warning or a reason for a resource or file."""
    return policy_entry("warnings", check=check, resource=resource_pattern(place), then="ignore")


def resource_pattern(resource: str) -> str:
    """Return the glob that selects a resource, whose name may be partly hidden."""
    return glob.escape(resource).replace(HIDDEN, "*")


def policy_entry(key: str, **fields: str) -> PolicyEntry:
    """Return an item of the list `key`, without the empty fields."""
    entry = ", ".join(f"{name}: {_scalar(value)}" for name, value in fields.items() if value)
    return PolicyEntry(key, f"{{{entry}}}")


def _scalar(text: str) -> str:
    """Quote what YAML would not read back as this string."""
    is_plain = re.fullmatch(r"[A-Za-z][\w./-]{5,}", text)  # longer than `false` and `null`
    return text if is_plain else json.dumps(text, ensure_ascii=False)
