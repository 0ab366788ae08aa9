"""Value rules for a string in which local replaced literal text with a template expression."""

from pkgupdate.document.template_tags import has_local_template_tag
from pkgupdate.merge.decisions import Kind, Rule
from pkgupdate.merge.rules.context import Node, Proposal
from pkgupdate.merge.rules.embedded import Combined
from pkgupdate.merge.three_way import Outcome, forced_collision
from pkgupdate.references.image_fields import image_keys
from pkgupdate.references.image_ref import parse_image


def collide_on_retyped_template(node: Node, proposal: Proposal) -> Proposal | None:
    """Collide if upstream changed the type of a value, because an expression's type is unknown."""
    is_retyped = proposal.rule is Rule.TYPE and has_local_template_tag(*node.values)
    return Proposal(forced_collision(Rule.EDIT_EDIT, "upstream")) if is_retyped else None


def update_templated_image_tag(node: Node, proposal: Proposal) -> Proposal | None:
    """Apply upstream's new tag to an image such as `{{ registry }}/web:v1`."""
    if proposal.rule is not Rule.EDIT_EDIT or not has_local_template_tag(*node.values):
        return None
    original, upstream = map(parse_image, node.values[:2])
    local = node.values.local
    is_image = bool(node.path) and node.path[-1] in image_keys()
    if not (is_image and original and upstream and isinstance(local, str)):
        return None
    old, new = "".join(original.version), "".join(upstream.version)
    if original.name != upstream.name or not (old and new and local.endswith(old)):
        return None
    combined = Combined(local.removesuffix(old) + new, Rule.IMAGE_PARTS, False, "")
    return Proposal(Outcome(Kind.APPLIED, Rule.IMAGE_PARTS, "upstream"), combined)
