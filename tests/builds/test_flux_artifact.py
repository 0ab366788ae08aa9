"""Which files reach Flux. A full run confirms it with Flux's own archiver."""

import random
from itertools import product

import pytest

from pkgupdate.builds.flux_artifact import artifact_of
from tests.support.flux_judge import judge
from tests.support.flux_repositories import write

__all__ = ["judge"]

CASES = {
    "a name at any depth": ({"": "b"}, "a/b/c", True),
    "a folder is no file": ({"": "c/"}, "a/b/c", False),
    "a slash anchors": ({"": "b/c"}, "a/b/c", False),
    "a later rule includes below an ignored folder": ({"": "/a\n!c"}, "a/b/c", False),
    "an included folder includes what is below it": ({"": "c\n!/a"}, "a/b/c", False),
    "a subfolder's file comes later": ({"a": "!c", "": "c"}, "a/b/c", False),
    "a subfolder's file has no say beside it": ({"b": "c"}, "a/b/c", False),
    "two stars skip folders": ({"": "a/**/c"}, "a/b/b/c", True),
    "two stars try only the first match": ({"": "**/b/c"}, "b/a/b/c", False),
    "only a caret negates a class": ({"": "[!b]"}, "a", False),
    "a line may end in CRLF": ({"": "a\r\n"}, "a", True),
    "a comment leaves the defaults on": ({"": "# none\n"}, "a.png", True),
    "a pattern ends the defaults": ({"b": "c"}, "a.png", False),
    "Git's files stay ignored": ({"": "c"}, "a/.gitignore", True),
}


@pytest.mark.parametrize("name", CASES)
def test_a_file_is_ignored_by_the_last_matching_pattern(name):
    rules, path, is_ignored = CASES[name]
    assert artifact_of(rules, "").ignores(path) is is_ignored


def archived(judge, folder, rules, paths, ignore=""):
    write(folder, dict.fromkeys(paths, ""))
    write(folder, {f"{place}/.sourceignore".lstrip("/"): text for place, text in rules.items()})
    return set(judge.ask(repository=folder, ignore=ignore)["files"] or []) & set(paths)


@pytest.mark.full
@pytest.mark.parametrize("name", CASES)
def test_flux_does_what_a_case_states(judge, tmp_path, name):
    rules, path, is_ignored = CASES[name]
    assert (path not in archived(judge, tmp_path, rules, [path])) is is_ignored


@pytest.mark.full
def test_flux_archives_what_we_expect_under_generated_rules(judge, tmp_path):
    chance = random.Random(0)
    folders = [steps for depth in range(3) for steps in product("ab", repeat=depth)]
    paths = ["/".join((*steps, name)) for steps in folders for name in ("x.yaml", "y.png")]
    segments = ["a", "b", "*", "**", "x.yaml", "*.png", "?", "[ab]", "[^a]", "[!a]", "a**", "[", ""]

    def lines():
        for _ in range(chance.randint(0, 3)):
            glob = "/".join(chance.choices(segments, k=chance.randint(1, 3)))
            yield chance.choice(["", "", "!", "/", "!/"]) + glob + chance.choice(["", "", "/", " "])

    for _ in range(1000):
        top, inner, ignore = ("\n".join(lines()) for _ in range(3))
        rules = {"": top, "a": inner}
        ours = {path for path in paths if not artifact_of(rules, ignore).ignores(path)}
        assert ours == archived(judge, tmp_path, rules, paths, ignore), (rules, ignore)


def test_a_sparse_checkout_has_only_its_folders():
    artifact = artifact_of({}, ignore="")._replace(folders=("apps/web",))
    reasons = [artifact.why_missing(path, {}.get) for path in ("apps/web/a.yaml", "crds/a.yaml")]
    assert reasons == ["", "its `sparseCheckout` leaves out crds/a.yaml"]
