"""Which inferred rules a policy leaves open, and the Kptfile's record of the applied ones."""

import pytest

from pkgupdate.errors import PackageError
from pkgupdate.settings.customization import Customization, RuleRecord, format_record, parse_record

MIRROR = "mirror.example.com"
INFERRED = Customization(namespaces={"web": "shop"}, registries={"ghcr.io/acme": MIRROR})
BOTH = ["namespaces", "registries"]
POLICIES = {
    "no rules": (Customization(), BOTH),
    "the same namespace": (Customization(namespaces={"web": "lab"}), ["registries"]),
    "a different namespace": (Customization(namespaces={"db": "lab"}), BOTH),
    "the same registry": (Customization(registries={"ghcr.io/acme": MIRROR}), ["namespaces"]),
    "its host": (Customization(registries={"quay.io": MIRROR, "ghcr.io": MIRROR}), ["namespaces"]),
    "any registry": (Customization(registries={"*": MIRROR}), ["namespaces"]),
    "a shorter name": (Customization(registries={"ghcr.io/ac": MIRROR}), BOTH),
}


@pytest.mark.parametrize(("policy", "sections"), POLICIES.values(), ids=POLICIES)
def test_a_rule_is_open_unless_the_policy_covers_its_subject(policy, sections):
    assert list(INFERRED.left_open_by(policy).sections) == sections


def test_a_key_with_a_prefix_is_not_covered_by_that_prefix():
    inferred = Customization(labels={"example.com/team": "shop"})
    assert inferred.left_open_by(Customization(labels={"example.com": "a"})) == inferred


@pytest.mark.parametrize(
    "record",
    [
        pytest.param(RuleRecord(), id="no rules"),
        pytest.param(RuleRecord(INFERRED), id="a policy's rules"),
        pytest.param(RuleRecord(INFERRED._replace(edition=1)), id="of an earlier release"),
        pytest.param(RuleRecord(INFERRED._replace(labels={"a": "b"}), INFERRED), id="inferred"),
    ],
)
def test_a_record_is_read_as_it_was_written(record):
    assert parse_record(format_record(*record), "Kptfile") == record


BROKEN = {
    "no JSON": "{",
    "no version": '{"labels": {"a": "b"}}',
    "a newer release": '{"version": 4, "labels": {"a": "b"}}',
    "an unknown section": '{"version": 2, "labels": {"a": "b"}, "colors": {}}',
    "the same beside inferred rules": '{"version": 3, "colors": {}, "inferred": {}}',
    "an invalid inferred rule": '{"version": 3, "inferred": {"namespaces": {"a": "B C"}}}',
    "the inferred rules are missing": '{"version": 3, "labels": {"a": "b"}}',
}


@pytest.mark.parametrize("text", BROKEN.values(), ids=BROKEN)
def test_an_unreadable_record_is_refused(text):
    with pytest.raises(PackageError) as error:
        parse_record(text, "Kptfile")
    assert error.value.code == "kptfile-broken"
