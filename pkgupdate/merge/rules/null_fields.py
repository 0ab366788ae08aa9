"""In an object for the cluster, a null field is the same as an absent one.

Charts render `env:` or `resources:` without content if no value fills them. Such a field must not
collide with the list or map that the team wrote there:

    original   upstream   local      result
    (absent)   env:       env: [a]   env: [a]
    env:       (absent)   env: [a]   env: [a]

In a patch and in Helm values, null deletes something, so it remains a value there. A null that the
team wrote remains one too: it may be meant to clear the field.
"""

from pkgupdate import profiles
from pkgupdate.document.values import MISSING, NULL
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.rules.context import Node, Proposal
from pkgupdate.merge.rules.maps import is_helm_value
from pkgupdate.merge.slots import Slot
from pkgupdate.merge.three_way import Outcome


def keep_filled_field(node: Node, proposal: Proposal) -> Proposal | None:
    """Keep a local list or map if upstream only added or removed a null in its place."""
    original, upstream, local = node.values
    if (original, upstream) not in ((MISSING, NULL), (NULL, MISSING)):
        return None
    is_field = bool(node.path) and isinstance(node.path[-1], str)
    if not (is_field and isinstance(local, dict | list)):
        return None
    assert isinstance(node.sides.local, Slot)
    is_in_patch = any(key in node.path for key in profiles.names("merge_rules", "inline_patch"))
    if is_in_patch or is_helm_value(node.sides.local, node.path):
        return None
    if node.context.options.may_be_patch():
        return None
    return Proposal(Outcome(Kind.KEPT, Rule.LOCAL_ONLY, "local"))
