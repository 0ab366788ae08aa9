"""docs/errors.md lists exactly the error codes of the program."""

import re
from itertools import pairwise

import pytest

from pkgupdate.cli import main
from pkgupdate.cli.commands.help import complete_name
from pkgupdate.merge.decisions import Rule
from pkgupdate.merge.warnings import HINTS
from pkgupdate.settings.check_settings import FINDINGS
from pkgupdate.verdict.reasons import ReasonName
from tests.docs.error_codes import PROGRAM, codes_in_program, codes_that_always_have_a_hint

PAGE = (PROGRAM.parent / "docs" / "errors.md").read_text()
GLOSSARY = (PROGRAM.parent / "docs" / "glossary.md").read_text()
SECTION = re.compile(r"^### `([a-z0-9-]+)`\n\n(?!#)((?:.+\n)+)(\n\*What to do:\* )?", re.M)
AREAS = PAGE.split("\n## ")[2:]


@pytest.mark.slow
def test_error_codes_are_collected_from_every_syntax() -> None:
    codes = codes_in_program()
    assert {"usage", "too-large", "auth-failed", "policy-shape", "patch-order"} <= codes
    assert all(re.fullmatch(r"[a-z]+(-[a-z0-9]+)*", code) for code in codes)


@pytest.mark.integration
def test_every_error_is_documented_and_every_documented_error_exists() -> None:
    documented = [code for code, _, _ in SECTION.findall(PAGE)]
    assert len(documented) == len(set(documented))
    assert set(documented) == codes_in_program()


@pytest.mark.integration
def test_every_error_has_a_hint_or_a_documented_remedy() -> None:
    without_remedy = {code for code, _, remedy in SECTION.findall(PAGE) if not remedy}
    assert without_remedy - codes_that_always_have_a_hint() == set()


def test_each_area_is_in_alphabetical_order() -> None:
    for area in AREAS:
        codes = re.findall(r"^### `([a-z0-9-]+)`$", area, re.MULTILINE)
        assert codes
        assert all(first < second for first, second in pairwise(codes))


@pytest.mark.integration
def test_explain_knows_every_error_and_every_rule() -> None:
    terms = {term.lower().replace(" ", "-") for term in re.findall(r"\*\*(.+?)\*\*", GLOSSARY)}
    assert set(complete_name("")) == {"glossary"} | terms | codes_in_program() | {
        *HINTS,
        *FINDINGS,
        *ReasonName,
    } | {rule.value for rule in Rule}


@pytest.mark.integration
@pytest.mark.parametrize(
    ("term", "words"),
    [
        ("withheld", "deleted the resource"),
        ("collision", "Both sides changed"),
        ("conflict", "conflict markers"),
        ("original", "last fetched"),
        ("Merge base", "last fetched"),
        ("glossary", "subpackage"),
    ],
)
def test_explain_defines_terms(term, words, capsys) -> None:
    assert main(["explain", term]) == 0
    assert words in " ".join(capsys.readouterr().out.split())
