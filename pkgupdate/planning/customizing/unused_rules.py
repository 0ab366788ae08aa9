"""Find the rules that match nothing, such as a typo or a reversed pair."""

from collections.abc import Iterator

from pkgupdate.customize.trees import all_images, customized_tree
from pkgupdate.package.tree import Tree
from pkgupdate.settings.customization import Customization
from pkgupdate.settings.table import did_you_mean
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.verdict.notes import NamedNote, Note


def unused_rule_notes(rules: Customization, upstream: Tree) -> Iterator[NamedNote]:
    """Yield a note for each namespace or registry rule that would change nothing upstream."""
    single_rules = [
        *(
            (old, new, Customization(namespaces={old: new}))
            for old, new in rules.namespaces.items()
        ),
        *(
            (old, new, Customization(registries={old: new}))
            for old, new in rules.registries.items()
        ),
    ]
    for old, new, rule in single_rules:
        tree = customized_tree(upstream, rule)
        is_exemption = old == new
        if is_exemption or any(
            tree.entries[path] != upstream.entries[path] for path in tree.entries
        ):
            continue
        if rule.namespaces:
            known = {identity.namespace for identity in tree.source_identities(tree.entries)}
        else:
            known = {image.partition("/")[0] for image in all_images(upstream)}
        names = tuple(sorted(known - {""}))
        if new.partition("/")[0] in names:
            hint = "upstream's name comes first"
        else:
            hint = (
                did_you_mean(old, names)
                or f"upstream has {abbreviate_names(names, most=5) or 'none'}"
            )
        [description] = rule.describe()
        yield NamedNote(
            Note.RULE_HAS_NO_EFFECT, f"the rule `{description}` matches nothing; {hint}"
        )
