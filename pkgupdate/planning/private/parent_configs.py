"""Find the private setter values of a package around the updated one.

Only a command for that package follows them, so an update of a subpackage does without them.
"""

from collections.abc import Mapping
from pathlib import Path

from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.load.setters import FUNCTION as APPLY_SETTERS
from pkgupdate.package.model.sources import PackageTexts
from pkgupdate.package.model.step_configs import config_paths, steps_of
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.private.storage import committed_text_of_package, privacy_of_files
from pkgupdate.sources.private_text import Privacy


def private_setters(folder: Path, texts: PackageTexts, values: Mapping[str, str]) -> set[str]:
    """Name those of a package's setters whose values Git does not have in plain text."""
    if not (values and _has_private_config(folder, texts)):
        return set()
    committed = committed_text_of_package(folder)
    return {name for name, value in values.items() if value not in committed}


def _has_private_config(folder: Path, texts: PackageTexts) -> bool:
    steps = [step for step in steps_of(texts, KPTFILE) if step.name == APPLY_SETTERS]
    folder = folder.resolve()
    configs = [folder / name for name in config_paths(steps, texts)]
    privacy = privacy_of_files(Checkout(folder), [folder / KPTFILE, *configs])
    of_kptfile = privacy.pop(folder / KPTFILE, None)
    if of_kptfile in (Privacy.FILTERED, Privacy.DECRYPTED):
        return True
    # Before the package's first commit, no file has been left out of one.
    is_new = of_kptfile is Privacy.UNTRACKED
    public = {Privacy.EDITED, Privacy.UNTRACKED} if is_new else {Privacy.EDITED}
    return not public.issuperset(privacy.values())
