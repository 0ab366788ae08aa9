"""The steps that `customize` rules add before and after the merge of a package."""

from collections.abc import Callable
from typing import TYPE_CHECKING

from pkgupdate.kptfile.kptfile import Kptfile
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.warnings import apply_warning_rules
from pkgupdate.package.model.file_types import is_kustomization
from pkgupdate.package.tree import Tree
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.customizing.package_rules import PackageRules, own_rules, package_rules
from pkgupdate.planning.plan import PackagePlan
from pkgupdate.planning.trees import Workspace
from pkgupdate.planning.update_options import PackageSettings, UpdateRequest
from pkgupdate.secrets.printable import printable
from pkgupdate.verdict.notes import NamedNote, Note

if TYPE_CHECKING:
    from pkgupdate.merge.policy import Policy
    from pkgupdate.package.changes import FileChange, PackageMerge
    from pkgupdate.planning.customizing.customized import CustomizedSides


class CustomizingSteps:
    """Finds and applies the rules of the packages in a workspace, and adds to `notes`."""

    def __init__(
        self,
        workspace: Workspace,
        settings: PackageSettings,
        request: UpdateRequest,
        notes: list[NamedNote],
    ) -> None:
        self._workspace = workspace
        self._settings, self._request = settings, request
        self._notes = notes

    def _package_rules(self, directory: str, kptfile: Kptfile) -> PackageRules:
        inherited = self._settings.rules_for(directory)
        return package_rules(kptfile, directory, self._workspace, inherited, self._request.recorded)

    def has_rules_to_settle(self, directory: str, kptfile: Kptfile) -> bool:
        """Return whether `customize` rules may change the package although upstream did not."""
        rules = self._package_rules(directory, kptfile)
        return self._request.remember or rules.applied != rules.wanted or bool(rules.remembered)

    def rules_for_update(self, plan: PackagePlan, sides: Sides[Tree]) -> PackageRules:
        """Return the package's rules, with those that `--remember` finds in the local files."""
        kptfile = self._workspace.kptfile(plan.directory)
        rules = self._package_rules(plan.directory, kptfile)
        if self._request.remember:
            from pkgupdate.planning.customizing.public_rules import infer_public_rules

            known = rules.applied.overridden_by(rules.wanted)
            checkout = Checkout(self._request.root) if self._request.root else None
            inferred = infer_public_rules(
                sides.original,
                sides.local,
                known,
                checkout,
                directory=plan.directory,
                is_rendered=kptfile.stores_base,
            )
            rules = rules.remembering(rules.inferred.overridden_by(inferred.public))
            for text in inferred.notes:
                self._note(plan, NamedNote(Note.RULES_REMEMBERED, text))
            if not (rules.remembered or inferred.private):
                text = "the local changes follow no further rule to remember"
                self._note(plan, NamedNote(Note.RULES_REMEMBERED, text))
        plan.remembered = rules.remembered
        return rules

    def apply_changed_rules(
        self,
        plan: PackagePlan,
        sides: Sides[Tree],
        rules: PackageRules,
        policy: Policy,
        narrow: Callable[[Sides[Tree]], Sides[Tree]],
    ) -> list[FileChange]:
        """Return the changes that make the existing resources follow the new rules."""
        from pkgupdate.planning.customizing.rule_changes import apply_rule_change

        change = apply_rule_change(sides, rules, policy, narrow)
        plan.decisions += change.decisions
        plan.warnings += change.warnings
        plan.has_new_rules = bool(change.changes)
        for note in change.notes:
            self._note(plan, note)
        return change.changes

    def check_rules(
        self, plan: PackagePlan, sides: Sides[Tree], rules: PackageRules, policy: Policy
    ) -> None:
        """Report new rules that match nothing, and builds that do not follow the rules."""
        new_own_rules = own_rules(self._workspace, plan.directory).without(rules.applied)
        if new_own_rules:
            from pkgupdate.planning.customizing.unused_rules import unused_rule_notes

            for note in unused_rule_notes(new_own_rules, sides.upstream):
                self._note(plan, note)
        if self._settings.build and any(map(is_kustomization, sides.upstream.entries)):
            from pkgupdate.planning.customizing.build_check import rule_warnings

            original = sides.original if rules.applied == rules.wanted else None
            warnings = rule_warnings(sides.upstream, rules.wanted, original)
            plan.warnings += apply_warning_rules(warnings, policy)

    def finish(
        self, plan: PackagePlan, customized: CustomizedSides, merged: PackageMerge, policy: Policy
    ) -> None:
        """Prepare the merge's changes for writing, and report what the rules could not do."""
        merged.changes = customized.finish(merged.changes)
        plan.warnings += apply_warning_rules(customized.warnings(merged), policy)
        for note in customized.notes(merged.changes):
            self._note(plan, note)

    def _note(self, plan: PackagePlan, note: NamedNote) -> None:
        placed = note.in_package(plan.directory)
        self._notes.append(placed.with_text(printable(placed)))
