"""Find out whether Git has the setter values of a package around the updated one."""

from __future__ import annotations

from pathlib import Path

from pkgupdate.kptfile import KPTFILE
from pkgupdate.package.load.setters import FUNCTION as APPLY_SETTERS
from pkgupdate.package.model.sources import PackageTexts
from pkgupdate.package.model.step_configs import config_paths, steps_of
from pkgupdate.planning.checkout import Checkout
from pkgupdate.planning.private.storage import privacy_of_files
from pkgupdate.sources.private_text import Privacy


def has_private_setters(folder: Path, texts: PackageTexts) -> bool:
    """Return whether a package's setter values are in a file that is kept out of Git."""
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
