"""Infer only those rules that may be in Git, which gets them in the policy and the Kptfile.

a mirror is used by                                          a rule is inferred
only ignored or encrypted files                              no
those, and a plain file, even one that is not committed      yes
all plain files, but an encrypted one has upstream's image   no: that is an exception
"""

from typing import NamedTuple

from pkgupdate.customize.inference import infer_rules
from pkgupdate.package.model.sources import FilteredTree, path_in
from pkgupdate.package.tree import Tree, read_file_state
from pkgupdate.planning.checkout import Checkout
from pkgupdate.settings.customization import NO_CUSTOMIZATION, Customization


class InferredRules(NamedTuple):
    """The rules that a copy follows. private: those that must be neither stored nor shown."""

    public: Customization
    private: Customization = NO_CUSTOMIZATION

    @property
    def notes(self) -> list[str]:
        """Why the private rules are missing."""
        return [
            f"a rule for {section} is not inferred, since only ignored or encrypted files have "
            "its value. If that may be in Git, add the rule to the policy file yourself"
            for section in self.private.sections
        ]


def infer_public_rules(
    original: Tree,
    local: Tree,
    known: Customization,
    checkout: Checkout | None,
    *,
    directory: str = "",
    is_rendered: bool,
) -> InferredRules:
    """Infer the rules of the package in a directory of a checkout, besides the `known` ones.

    is_rendered: the original may have private values too, as a chart's output does.
    """
    rules = infer_rules(original, local, known)
    if not (rules and checkout):
        return InferredRules(rules)
    from pkgupdate.planning.private.rules import texts_of_rule
    from pkgupdate.planning.private.storage import WorkTree
    from pkgupdate.sources.known_text import KnownText

    storage = WorkTree(checkout, asks_for_filters=True)
    privacy = storage.private_files(checkout.files, ())
    kept_out = {name for name in privacy if not privacy[name].is_meant_for_git}
    plain = FilteredTree(local, lambda name: path_in(directory, name) not in kept_out)
    if len(plain.entries) == len(local.entries):
        return InferredRules(rules)

    public = storage.committed_text(checkout.files, privacy, ()) + storage.parent_policies()
    trees: list[Tree] = [plain] if is_rendered else [plain, original]
    for tree in trees:
        states = (read_file_state(tree, name) for name in tree.entries)
        public += KnownText.of_files(filter(None, states))

    def is_private(section: str, key: str, value: str) -> bool:
        return any(text not in public for text in texts_of_rule(section, key, value))

    # The plain files may spell a value differently than its rule, as with an escape.
    private = rules.without(infer_rules(original, plain, known)).where(is_private)
    return InferredRules(rules.without(private), private)
