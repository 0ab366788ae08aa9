"""Which names in a breaking change a copy uses."""

import pytest

from pkgupdate.releases.used_names import concerned_use, find_uses, names_in

FILES = {
    "broken.yaml": "a: [--keep-jobs\n",
    "crd.yaml": "kind: CustomResourceDefinition\nspec: {oldField: 1}\n",
    "values.yaml": "logs: {general: {level: WARN}}\nenabled: true\n",
    "web.yaml": "kind: IngressRoute\n# OLD_MODE: x\n"
    "args: [--keep-jobs=3]\nenv: [{name: LOG_MODE}]\n",
}


@pytest.mark.parametrize(
    ("text", "uses"),
    [
        ("--keep-jobs is removed", {"--keep-jobs": "web.yaml"}),
        ("--keep is removed", {}),
        ("LOG_MODE and OLD_MODE are ignored", {"LOG_MODE": "web.yaml"}),
        ("`logs.general` is now `log`", {"logs.general": "values.yaml"}),
        ("`logs.level` is gone", {}),
        ("`IngressRoute` needs a class", {"IngressRoute": "web.yaml"}),
        ("`oldField` and `enabled` change", {}),
    ],
)
def test_only_parsed_and_distinctive_names_count(text, uses):
    files = [(path, content.encode()) for path, content in FILES.items()]
    found = find_uses(names_in(text), files)
    assert {name: its_uses[0].file for name, its_uses in found.items()} == uses


def use_of(text, before, after=None):
    sides = ([("a.yaml", f"{side}\n".encode())] for side in (before, after or before))
    return concerned_use(text, *(find_uses(names_in(text), files) for files in sides))


@pytest.mark.parametrize(
    "copy",
    ["args: [--store-kind=disk]", "args: [--store-kind, disk]", "args: [run --store-kind=disk -v]"],
)
@pytest.mark.parametrize(
    ("text", "counts"),
    [
        ("`--store-kind=tape` is refused.", False),
        ("Do not pass --store-kind=disk.", True),
        ("`--store-kind=tape` and `--store-kind=disk` are refused.", True),
        ("`--store-kind=<kind>` is gone.", True),
        ("`--store-kind` is gone, as in `--store-kind=tape`.", True),
    ],
)
def test_a_flag_with_a_different_value_is_no_use(copy, text, counts):
    assert bool(use_of(text, copy)) == counts


@pytest.mark.parametrize("copy", ["OLD_MODE: true", "env: [{name: OLD_MODE, value: 'true'}]"])
def test_a_field_or_variable_with_a_different_value_is_no_use(copy):
    assert use_of("`OLD_MODE: true` fails.", copy).value == "true"
    assert not use_of("`OLD_MODE=false` fails.", copy)


def test_a_name_that_the_update_removes_or_adds_is_no_use():
    assert not use_of("--old-way is now --new-way", "args: [--old-way]", "args: [--new-way]")


def test_the_value_after_the_merge_decides():
    assert not use_of("`log_mode: a` fails.", "log_mode: a", "log_mode: b")
    assert use_of("`log_mode: b` is slow.", "log_mode: a", "log_mode: b")


@pytest.mark.parametrize(
    "text", ["The default of the option `log_mode` changes.", "`log_mode` now defaults to b."]
)
def test_a_new_default_does_not_concern_a_copy_that_keeps_its_value(text):
    assert not use_of(f"{text} To switch, raise `max_size`.", "log_mode: a\nmax_size: 1")
    assert use_of(text, "log_mode: a", "log_mode: b").value == "b"


@pytest.mark.parametrize(
    ("name", "copy", "may_show"),
    [
        ("log_mode", "kind: ConfigMap\ndata: {log_mode: json}", True),
        ("log_mode", f"kind: ConfigMap\ndata: {{log_mode: {'x' * 40}}}", False),
        ("log_mode", "apiVersion: v1\nkind: Secret\nstringData: {log_mode: json}", False),
        ("db_password", "kind: ConfigMap\ndata: {db_password: hunter22}", False),
        ("DB_PASSWORD", "kind: Pod\nenv: [{name: DB_PASSWORD, value: hunter22}]", False),
        ("--db-password", "kind: Pod\nargs: [--db-password, hunter22]", False),
        ("--db-password", "kind: Pod\nargs: [--db-password=hunter22]", False),
        ("licenseId", "licenseId: abc123", False),
        ("useTapes", "useTapes: true", True),
    ],
)
def test_only_a_short_value_that_is_no_secret_may_be_shown(name, copy, may_show):
    assert use_of(f"`{name}` changes.", copy).may_show == may_show


def test_a_use_is_shown_in_a_file_that_the_copy_had_before():
    own, added = ("values.yaml", b"oldMode: a\n"), ("tests/a.yaml", b"oldMode: b\n")
    uses = (find_uses(["oldMode"], files) for files in ([own], [added, own]))
    assert concerned_use("`oldMode` is deprecated", *uses).file == "values.yaml"
