"""Open collisions on the first screen: lost edits come first, and images take one line."""

import random

import pytest

from pkgupdate.merge.policy import Policy
from pkgupdate.report.report import make_report
from tests.package.support import merge
from tests.support.forks import config_map
from tests.support.reports import PACKAGE, actions, deployment, report_of, unfolded

NAMES = ("cni", "node", "api")


def workloads(image, names=NAMES):
    return {f"{name}.yaml": deployment(name, image.replace("NAME", name)) for name in names}


@pytest.mark.integration
@pytest.mark.parametrize(
    ("upstream", "mine", "expected"),
    [
        ("a.io/NAME-x:2.0", "a.io/NAME-x:1.5", "`api-x`, `cni-x`, `node-x` 1.5 → 2.0."),
        ("b.io/NAME-x:2.0", "corp.io/NAME-x:1.5", "combined with upstream's:** `api-x`, "),
        ("b.io/NAME-x:2.0", "corp.io/NAME-y:1.5", "replaced by upstream's:** `corp.io/api-y` 1.5"),
        (
            "b.io/NAME-x:2.0",
            "'{{ .NAME }}'",
            "**Bump the version where the template gets its values.**",
        ),
    ],
)
def test_the_images_of_one_release_collide_in_one_item(upstream, mine, expected):
    report = report_of(workloads("a.io/NAME-x:1.0"), workloads(upstream), workloads(mine))
    assert expected in actions(report)[0]
    assert unfolded(report).count("cni-x`") == 1


def test_templates_with_different_steps_share_a_line_and_offer_no_choice():
    old, new = (
        {f"{n}.yaml": deployment(n, f"a.io/{n}-x:{i}.{minor}") for i, n in enumerate(NAMES)}
        for minor in (0, 1)
    )
    line = actions(report_of(old, new, workloads("'{{ .NAME }}'")))[0]
    assert all(f"{i}.0 → {i}.1" in line for i in range(len(NAMES)))
    assert "choose" not in line


@pytest.mark.parametrize(
    ("mine", "is_templated"),
    [("a.io/web:${TAG}", True), ("${REGISTRY}/web:0.9", False), ("'{{ image }}:0.9'", False)],
)
def test_only_a_templated_version_is_raised_where_the_template_is_filled(mine, is_templated):
    versions = (workloads(image, ["web"]) for image in ("a.io/web:1.0", "a.io/web:2.0", mine))
    result = merge(*versions, Policy(on_conflict="local"))
    report = make_report("update", result.decisions, result.changes, packages=[PACKAGE])
    assert ("where the template gets its values" in unfolded(report)) == is_templated


def test_the_images_line_counts_the_images_that_a_collision_names():
    old, new = (workloads(f"a.io/NAME-x:{tag}") for tag in ("1.0", "2.0"))
    local = old | workloads("a.io/NAME-x:1.5", ["cni"])
    assert "`api-x`, `node-x` 1.0 → 2.0 · 1 more below" in unfolded(report_of(old, new, local))


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(20))
@pytest.mark.usefixtures("own_words_shown")
def test_a_lost_edit_is_never_folded_behind_one_that_stays(seed):
    chance = random.Random(seed)
    keys = [f"key{n}" for n in range(chance.randint(1, 10))]
    lost = chance.sample(keys, min(chance.randint(0, 4), len(keys)))
    old, local = ({"c.yaml": config_map(**{k: side + k for k in keys})} for side in "ac")
    new = {"c.yaml": config_map(other=1, **{k: f"b{k}" for k in lost})}
    text = unfolded(report_of(old, new, local))
    assert all(f"your `c{key}` becomes" in text for key in lost)
    named = sum(f"`data.{key}`" in text for key in keys)
    assert named == len(keys) or f"and {len(keys) - named} more" in text
    assert "more collision" not in text.lower()


def test_an_edit_that_stays_is_shown_with_what_upstream_adds():
    head = "apiVersion: example.com/v1\nkind: Gate\nmetadata:\n  name: g\nspec:\n  ports: "
    versions = ({"g.yaml": f"{head}{ports}\n"} for ports in ("[80]", "[80, 443]", "any"))
    result = merge(*versions, Policy(on_conflict="local"))
    report = make_report("update", result.decisions, result.changes, packages=[PACKAGE])
    assert "**your `any` stays,** while upstream adds `[443]`." in unfolded(report)


@pytest.mark.usefixtures("own_words_shown")
def test_a_shortened_text_says_how_many_lines_it_has():
    def hosts(*lines):
        text = "".join(f"    {line}\n" for line in ("first", *lines))
        return {"c.yaml": f"{config_map(a=1)}  hosts: |\n{text}"}

    mine = [f"mine{n} {'k' * 80}" for n in range(3)]
    report = report_of(hosts("old"), hosts("theirs"), hosts(*mine))
    assert "(3 lines)" in actions(report)[0]


@pytest.mark.usefixtures("own_words_shown")
def test_lines_that_both_sides_add_are_not_offered_as_alternatives():
    def hosts(*lines):
        text = "".join(f"    {line}\n" for line in ("first", *lines))
        return {"c.yaml": f"{config_map(a=1)}  hosts: |\n{text}"}

    line = actions(report_of(hosts(), hosts("theirs"), hosts("mine")))[0]
    assert "**your `mine` is left out** for upstream's `theirs`" in line
    assert "If you need both" in line


def test_a_field_called_image_without_a_version_keeps_its_resource():
    versions = ({"c.yaml": config_map("site", image=f"{name}.png")} for name in "abc")
    assert actions(report_of(*versions))[0].startswith("- ConfigMap site, `data.image`")


@pytest.mark.parametrize(
    ("tags", "result"),
    [
        (("1.0-amd64", "1.1-amd64", "1.0-arm"), "1.1-arm"),
        (("1.0", "1.1", "1.0-arm64"), "1.1-arm64"),
        (("1.0-amd64", "1.1-amd64", "1.0"), "1.1"),
        (("1.0-amd64", "1.1", "1.0-arm"), "1.1"),
        (("1.0", "1.1", "1.0-patched"), "1.1"),
        (("1.0-amd64", "1.1-amd64", "0.9-arm"), "1.1-amd64"),
    ],
)
def test_a_local_architecture_stays_in_the_tag_and_collides(tags, result):
    report = report_of(*({"w.yaml": deployment(image=f"example.com/web:{tag}")} for tag in tags))
    assert f"`web` {tags[2]} → {result}." in actions(report)[0]
