"""A Kptfile declares `pkgupdate.policy`."""

from pkgupdate.package.policy_declaration import with_policy_declared

KPTFILE = b"apiVersion: kpt.dev/v1\r\nkind: Kptfile\r\nmetadata:\r\n  name: web # ours\r\n"


def test_the_annotation_is_added_once_in_the_files_style():
    declared = KPTFILE + b"  annotations:\r\n    pkgupdate.dev/policy-file: pkgupdate.policy\r\n"
    assert with_policy_declared(KPTFILE) == with_policy_declared(declared) == declared
