"""RBAC rules: what they allow, when one covers another, and how reports word them.

Sources: `Covers` in k8s.io/component-helpers/auth/rbac/validation, and `ResourceMatches` in
pkg/apis/rbac/v1 of Kubernetes.
"""

from collections.abc import Iterator
from itertools import product
from typing import Any, Final, NamedTuple

from pkgupdate.document.values import MaybeValue, key_text
from pkgupdate.references.fields import value_at_path
from pkgupdate.secrets.printable import printable

ALL: Final = "*"
_FIELDS: Final = ("verbs", "resources", "nonResourceURLs", "apiGroups", "resourceNames")


class Permission(NamedTuple):
    """One verb on one resource or URL. An empty `name` stands for every object."""

    verb: str
    group: str = ""
    resource: str = ""
    name: str = ""
    url: str = ""


class PolicyRule(NamedTuple):
    """One item of a role's `rules`."""

    verbs: tuple[str, ...]
    resources: tuple[str, ...]
    urls: tuple[str, ...]
    groups: tuple[str, ...]
    names: tuple[str, ...]

    @classmethod
    def from_data(cls, rule: Any) -> PolicyRule:
        """Read a rule. A null item is the empty string, as it is for the API server."""
        lists = (value_at_path(rule, field) for field in _FIELDS)
        return cls(*map(_strings, lists))

    @property
    def text(self) -> str:
        """``allow get, list on leases (coordination.k8s.io)``."""
        verbs, resources, urls, groups, names = map(format_rule_items, self)
        named, where = f" named {names}" if names else "", f" ({groups})" if groups else ""
        return f"allow {verbs} on {resources or urls}{named}{where}"

    def permissions(self) -> Iterator[Permission]:
        """Break the rule down. Wildcards stay as they are."""
        names = self.names or ("",)
        for group, resource, name, verb in product(self.groups, self.resources, names, self.verbs):
            yield Permission(verb, group, resource, name)
        for url, verb in product(self.urls, self.verbs):
            yield Permission(verb, url=url)

    def covers(self, permission: Permission) -> bool:
        """Return whether the rule allows all of a permission. Only a wildcard covers a wildcard."""
        if permission.verb not in self.verbs and ALL not in self.verbs:
            return False
        if permission.url:
            return any(_url_matches(url, permission.url) for url in self.urls)
        return (
            (permission.group in self.groups or ALL in self.groups)
            and (not self.names or permission.name in self.names)
            and any(resource_matches(own, permission.resource) for own in self.resources)
        )


def _strings(items: Any) -> tuple[str, ...]:
    if not isinstance(items, list):
        return ()
    return tuple("" if item is None else str(item) for item in items)


def resource_matches(pattern: str, resource: str) -> bool:
    """Return whether `pods/exec`, `*/exec` or `*` in a rule includes a resource."""
    _, slash, subresource = resource.partition("/")
    return pattern in (ALL, resource) or (bool(slash) and pattern == f"*/{subresource}")


def _url_matches(pattern: str, url: str) -> bool:
    return pattern == url or (pattern.endswith(ALL) and url.startswith(pattern.rstrip(ALL)))


def read_plain_rule(rule: MaybeValue) -> PolicyRule | None:
    """Return a rule that has verbs, and either resources or URLs; None for other values."""
    if not isinstance(rule, dict) or not {*rule} <= {*_FIELDS}:
        return None
    lists = (rule.get(field, []) for field in _FIELDS)
    parsed = PolicyRule(*(tuple(map(key_text, x)) if isinstance(x, list) else () for x in lists))
    return parsed if parsed.verbs and bool(parsed.resources) != bool(parsed.urls) else None


def format_rule_items(items: tuple[str, ...]) -> str:
    """List verbs, resources, names or API groups, of which the empty one is `core`."""
    return printable(", ".join(item or "core" for item in items))


def format_rbac_rule(rule: MaybeValue) -> str:
    """Return the text of a plain rule; empty for other values."""
    parsed = read_plain_rule(rule)
    return parsed.text if parsed else ""
