"""Refuse a package whose policy is in a file that functions do not receive."""

from pkgupdate.advice import PKG, command
from pkgupdate.errors import Location, PolicyError
from pkgupdate.kptfile import is_kptfile
from pkgupdate.kptfile.kptfile import Kptfile, read_kptfile
from pkgupdate.krm.item_package import ItemPackage
from pkgupdate.krm.packages_on_disk import PackagesOnDisk
from pkgupdate.settings.policy_file import (
    UNDEPLOYED_POLICY,
    declares_policy,
    find_policy_file,
)


def check_policies_are_visible(package: ItemPackage, on_disk: PackagesOnDisk) -> None:
    """Raise PolicyError `policy-unreadable` if a merge would ignore a package's own policy."""
    for path in filter(is_kptfile, package.files):
        content = package.read(path)
        is_visible = find_policy_file(package.files, path.rpartition("/")[0])
        if (
            declares_policy(content)
            and not is_visible
            and _may_have_policy(read_kptfile(content, path), on_disk)
        ):
            raise PolicyError(
                "policy-unreadable",
                f"a function cannot read the package's {UNDEPLOYED_POLICY}",
                where=Location(path),
                why="functions receive only YAML files, so protections would be ignored",
                hint=f"run `{command('update', PKG)}`; if there is no such file, run the "
                "function in the package's repository, or remove the annotation "
                "pkgupdate.dev/policy-file",
            )


def _may_have_policy(kptfile: Kptfile, on_disk: PackagesOnDisk) -> bool:
    """Return false only if the package is on disk and has no policy file.

    The annotation says where a policy would be; `adopt` writes it before there is one.
    """
    return not on_disk.is_found(kptfile) or on_disk.has_file(kptfile, UNDEPLOYED_POLICY)
