"""The installed kpt as the client of the function."""

import json
import random
import re
import shutil
from pathlib import Path
from typing import Any

import pytest
import yaml

from pkgupdate.cli import main
from tests.krm.krm_package import (
    FUNCTION,
    Shop,
    config_map,
    edit,
    git,
    kpt,
    program,
    secret,
    texts,
    update_config,
    values,
    version,
    with_config,
    written_by_kpt,
)
from tests.support.installed_kpt import by_version
from tests.support.seeds import seeds

pytestmark = [
    pytest.mark.slow,
    pytest.mark.skipif(not shutil.which("kpt"), reason="kpt is not installed"),
]


@pytest.fixture
def config(tmp_path: Path) -> Path:
    path = tmp_path / "update.yaml"
    path.write_text(yaml.safe_dump(update_config(ref="v2")))
    return path


def updated(shop: Shop, *options: str) -> Path:
    """A copy that `pkgupdate update` brought to v2."""
    root = shop.copy("by-command")
    program("update", f"{root}@v2", *options)
    return root


def evaluate(root: Path, *args: str, code: int = 0) -> list[dict[str, Any]]:
    """Run the function by `kpt fn eval`; gives its results."""
    results = root.parent / "results"
    kpt("eval", str(root), "--exec", FUNCTION, "--results-dir", str(results), *args, code=code)
    (run_of_function,) = yaml.safe_load((results / "results.yaml").read_text())["items"]
    found: list[dict[str, Any]] = run_of_function["results"]
    return found


def values_after_render(root: Path) -> dict[str, list[Any]]:
    """The data of every file, without the record of the render that later versions write."""
    found = values(root)
    status = found["Kptfile"][0].pop("status", {})
    assert sorted(status) == by_version(beta_56=[], later=["conditions", "renderStatus"])
    return found


def test_kpt_eval_with_a_config_equals_the_update_command(shop: Shop, config: Path) -> None:
    expected = updated(shop)
    evaluate(shop.root, "--fn-config", str(config))
    assert values(shop.root) == values(expected)
    assert "gone.yaml" not in values(shop.root)


def test_kpt_eval_accepts_arguments(shop: Shop) -> None:
    expected = updated(shop, "--on-conflict", "local", "--protect", "ConfigMap/edited:data.theirs")
    evaluate(shop.root, "--", "ref=v2", "onConflict=local", "protect=ConfigMap/edited:data.theirs")
    assert values(shop.root) == values(expected)
    assert values(shop.root)["edited.yaml"][0]["data"] == {"theirs": "1", "ours": "9"}


def test_bytes_equal_the_update_command_where_kpt_preserves_them(shop: Shop, config: Path) -> None:
    edit(shop.root / "web.yaml", "# Copyright of the shop\n\n", "")  # kpt drops it
    (shop.root / "gone.yaml").unlink()  # without its first comment it counts as edited
    shop.root = written_by_kpt(shop.root, shop.place / "kpt" / "shop")
    expected = written_by_kpt(updated(shop), shop.place / "expected")
    evaluate(shop.root, "--fn-config", str(config))
    assert texts(shop.root) == texts(expected)


def test_function_works_between_kpt_source_and_sink(shop: Shop) -> None:
    expected = updated(shop)
    listed = with_config(kpt("source", str(shop.root)), update_config(ref="v2"))
    target = shop.place / "sunk"
    kpt("sink", str(target), stdin=program("fn", stdin=listed))
    assert values(target) == values(expected)


def test_fields_that_kpt_drops_are_not_local_changes(shop: Shop) -> None:
    head = "# Copyright of the shop\n\n"
    one, two = head + config_map("one", a=1), head + config_map("two", a="x  # y")
    lost = head + config_map("lost", a=1)
    before = {**version(1), "pair.yaml": f"{one}# end\n---\n{two}", "lost.yaml": lost}
    after = {**version(1), "pair.yaml": f"{two}---\n{one}# end\n"}
    for files, tag in ((before, "v3"), (after, "v4")):
        shop.publish(files, tag)
    root = shop.place / "plain" / "shop"
    for path, text in before.items():
        (root / path).parent.mkdir(parents=True, exist_ok=True)
        (root / path).write_text(text)
    (root / "moved.yaml").write_text((root / "lost.yaml").read_text())
    (root / "lost.yaml").unlink()
    sections = f"type: git\n  git:\n    repo: {shop.upstream}\n    directory: /\n    ref: v3\n"
    with (root / "Kptfile").open("a") as file:
        file.write(
            f"upstream:\n  {sections}upstreamLock:\n  {sections}    commit: {commit(shop, 'v3')}\n"
        )
    listed = with_config(kpt("source", str(root)), update_config(ref="v4"))
    target = shop.place / "sunk"
    kpt("sink", str(target), stdin=program("fn", stdin=listed))
    program("update", f"{root}@v4")
    assert values(target) == values(root)
    assert [found["metadata"]["name"] for found in values(target)["pair.yaml"]] == ["two", "one"]
    assert "moved.yaml" not in values(target)


def commit(shop: Shop, tag: str) -> str:
    return git(shop.upstream, "rev-parse", tag)


def test_kpt_source_can_supply_the_function_config(shop: Shop, config: Path) -> None:
    expected = updated(shop)
    listed = kpt("source", str(shop.root), "--fn-config", str(config))
    target = shop.place / "sunk"
    kpt("sink", str(target), stdin=program("fn", stdin=listed))
    assert values(target) == values(expected)


def test_package_can_update_itself_through_kpt_render(shop: Shop) -> None:
    kptfile = shop.root / "Kptfile"
    function = f"  - exec: {FUNCTION}\n    name: update\n    configMap:\n      ref: v2\n"
    edit(kptfile, "pipeline:\n  mutators:\n", f"pipeline:\n  mutators:\n{function}")
    edit(
        kptfile, "  - image: set-labels:1\n    name: labels\n    configMap:\n      app: shop\n", ""
    )
    expected = updated(shop)
    results = shop.place / "results"
    kpt("render", str(shop.root), "--allow-exec", "--results-dir", str(results))
    assert values_after_render(shop.root) == values(expected)
    assert (shop.root / "sub/more.yaml").exists()
    assert (shop.root / "other/one.yaml").exists()
    (ran,) = yaml.safe_load((results / "results.yaml").read_text())["items"]
    assert {found["severity"] for found in ran["results"]} == {"warning", "info"}


def test_results_name_the_collisions(shop: Shop, config: Path) -> None:
    results = evaluate(shop.root, "--fn-config", str(config))
    *seen, note = [found for found in results if found["severity"] == "warning"]
    assert note["message"].startswith("set-labels did not run on upstream's changes")
    assert [found["file"]["path"] for found in seen] == ["kept.yaml", "web.yaml"]
    (replicas,) = [f for f in seen if f["file"]["path"] == "web.yaml"]
    assert replicas["resourceRef"] == {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}
    assert replicas["field"] == {
        "path": "spec.replicas",
        "currentValue": by_version(beta_56=5, later="5"),
        "proposedValue": by_version(beta_56=2, later="2"),
    }
    assert replicas["message"].endswith("(local 5, upstream 2)")
    assert replicas["tags"] == {"kind": "collision", "rule": "edit-edit", "winner": "upstream"}
    (kept,) = [f for f in seen if f["file"]["path"] == "kept.yaml"]
    assert kept["tags"]["rule"] == "delete-edit"
    assert results[0]["severity"] == "info"
    assert "collided" in results[0]["message"] and "Verdict: review" in results[0]["message"]
    assert results[1]["tags"]["kind"] == "collision"


def test_kpt_shows_no_value_of_a_secret_that_collides(shop: Shop) -> None:
    shop.publish({**version(2), "key.yaml": secret("first-key")}, "v3")
    shop.publish({**version(2), "key.yaml": secret("second-key")}, "v4")
    program("update", f"{shop.root}@v3")
    edit(shop.root / "key.yaml", "first-key", "private-key")
    results = evaluate(shop.root, "--", "ref=v4")
    (collision,) = [f for f in results if f.get("tags", {}).get("kind") == "collision"]
    assert collision["file"]["path"] == "key.yaml"
    assert "-key" not in json.dumps(results)


def test_render_works_without_upstream_but_check_fails(shop: Shop) -> None:
    kptfile = shop.root / "Kptfile"
    pipeline = {"pipeline": {"mutators": [{"exec": FUNCTION}]}}
    kptfile.write_text(yaml.safe_dump(yaml.safe_load(kptfile.read_text()) | pipeline))
    shop.upstream.rename(shop.place / "gone")
    before = values(shop.root)
    kpt("render", str(shop.root), "--allow-exec")
    assert values_after_render(shop.root) == before
    (error,) = evaluate(shop.root, "--", "mode=check", code=1)
    assert error["tags"] == {"code": "repo-unreachable"}


def test_plan_changes_nothing(shop: Shop) -> None:
    shop.root = written_by_kpt(shop.root, shop.place / "kpt" / "shop")
    before = texts(shop.root)
    results = evaluate(shop.root, "--", "ref=v2", "mode=plan")
    assert texts(shop.root) == before
    assert any(f["message"].startswith("only2.yaml: the update would add") for f in results)


def test_check_fails_until_the_update_is_done(shop: Shop) -> None:
    results = evaluate(shop.root, "--", "ref=v2", "mode=check", code=1)
    (due,) = [found["message"] for found in results if found["severity"] == "error"]
    assert due.startswith("an update is due")
    evaluate(shop.root, "--", "ref=v2")
    evaluate(shop.root, "--", "mode=check")


def test_failing_on_a_collision_leaves_the_package(shop: Shop) -> None:
    before = texts(shop.root)
    results = evaluate(shop.root, "--", "ref=v2", "onConflict=fail", code=1)
    assert texts(shop.root) == before
    errors = [found["file"]["path"] for found in results if found["severity"] == "error"]
    assert errors == ["kept.yaml", "web.yaml"]


def test_package_without_a_kptfile_is_an_error(tmp_path: Path) -> None:
    root = tmp_path / "pkg"
    root.mkdir()
    (root / "a.yaml").write_text(config_map("a", x=1))
    (found,) = evaluate(root, code=1)
    assert found["severity"] == "error"
    assert found["tags"] == {"code": "kptfile-missing"}
    assert (root / "a.yaml").read_text() == config_map("a", x=1)


def test_ids_of_selected_items_are_not_local_changes(shop: Shop) -> None:
    expected = updated(shop)
    evaluate(shop.root, "--exclude-kind", "Secret", "--", "ref=v2")
    assert values(shop.root) == values(expected)


@pytest.fixture
def adopted(shop: Shop, monkeypatch: pytest.MonkeyPatch) -> Path:
    root = shop.place / "repository" / "deploy"
    root.mkdir(parents=True)
    git(root.parent, "init", "-q")
    for name, text in version(1).items():
        if "/" not in name and name != "Kptfile":
            (root / name).write_text(text)
    program("adopt", str(root), f"{shop.upstream}.git/", "--original", "v1")
    assert "pkgupdate.dev/policy-file" in (root / "Kptfile").read_text()
    monkeypatch.chdir(root.parent)
    return root


def test_adopted_package_without_a_policy_is_updated(adopted: Path) -> None:
    evaluate(adopted, "--", "ref=v2")
    assert "replicas: 2" in (adopted / "web.yaml").read_text()


def test_adopted_package_with_a_policy_is_refused(adopted: Path) -> None:
    program("protect", "-p", str(adopted), "Deployment/web")
    (result,) = evaluate(adopted, "--", "ref=v2", code=1)
    assert result["tags"]["code"] == "policy-unreadable"


def test_adopted_package_that_cannot_be_found_on_disk_is_refused(adopted, monkeypatch) -> None:
    (elsewhere := adopted.parents[1] / "elsewhere").mkdir()
    monkeypatch.chdir(elsewhere)
    (result,) = evaluate(adopted, "--", "ref=v2", code=1)
    assert "package's repository" in result["message"]


def test_update_delivers_the_files_that_the_function_skipped(shop: Shop, capsys) -> None:
    lines = "title: {}\n\n# a\n# b\n\nend: {}\n".format
    common = version(2) | {"same.txt": "1\n"}
    shop.publish(common | {"notes.txt": lines(1, 1), "gone.txt": "1\n", "late.txt": "1\n"}, "v3")
    shop.publish(common | {"notes.txt": lines(2, 1), "new.txt": "1\n", "late.txt": "1\n"}, "v4")
    shop.publish(common | {"notes.txt": lines(2, 1), "new.txt": "2\n", "late.txt": "2\n"}, "v5")
    program("update", f"{shop.root}@v3")
    edit(shop.root / "notes.txt", "end: 1", "end: 9")
    expected = shop.copy("by-command")
    program("update", f"{expected}@v5")
    for ref in ("v4", "v5", "v5"):
        evaluate(shop.root, "--", f"ref={ref}")
    pending = values(shop.root)["Kptfile"][0]["metadata"]["annotations"]["pkgupdate.dev/pending"]
    assert sorted(entry["files"] for entry in json.loads(pending)) == [
        ["gone.txt", "new.txt", "notes.txt"],
        ["late.txt"],
    ]
    evaluate(shop.root, "--", "mode=check")  # nothing is due that the function could do
    for command in ("status", "outdated"):
        assert main([command, str(shop.root), "--exit-code"]) == 1
        assert "the KRM function skipped 4 files" in capsys.readouterr().out
    program("update", str(shop.root))
    assert main(["outdated", str(shop.root), "--exit-code"]) == 0
    assert values(shop.root) == values(expected)
    assert (shop.root / "notes.txt").read_text() == lines(2, 9)


def test_the_manuals_pipeline_step_follows_the_kptfile(shop: Shop) -> None:
    page = (Path(__file__).parents[2] / "docs/krm-function.md").read_text()
    (step,) = re.findall(r"```yaml\n(pipeline:[^`]*)```", page)
    kptfile = shop.root / "Kptfile"
    data = yaml.safe_load(kptfile.read_text()) | yaml.safe_load(step)
    kptfile.write_text(yaml.safe_dump(data))
    by_command = updated(shop, "--render", "--allow-exec")
    data["upstream"]["git"]["ref"] = "v2"
    kptfile.write_text(yaml.safe_dump(data))
    for root in shop.root, by_command:
        kpt("render", str(root), "--allow-exec")
        assert values(root)["Kptfile"][0]["upstreamLock"]["git"]["ref"] == "v2"


HEADER = "# Licensed under the Example Licence.\n\n"


def with_variables(name: str, variables: list[str], without_setter: str = "") -> str:
    """Every other letter has a setter, and every third a comment above it."""
    text = f"apiVersion: v1\nkind: Pod\nmetadata:\n  name: {name}\n"
    text += "spec:\n  containers:\n  - name: main\n    env:\n"
    for letter in variables:
        above = "" if ord(letter) % 3 else f"    # about {letter}\n"
        has_setter = ord(letter) % 2 and letter != without_setter
        setter = f" # kpt-set: ${{{letter}}}" if has_setter else ""
        text += f"{above}    - name: VAR_{letter}\n      value: of-{letter}{setter}\n"
    return text


@pytest.mark.parametrize("seed", seeds(10, default=1))
def test_setters_stay_on_their_fields_and_no_comment_is_lost_in_silence(
    shop: Shop, seed: int
) -> None:
    chance = random.Random(seed)
    before, after = {}, {}
    for number in range(20):
        name, old = f"pod{number}", chance.sample("abcdef", 4)
        new = [letter for letter in old if chance.random() < 0.7]
        for letter in chance.sample("ghij", chance.randint(1, 2)):
            new.insert(chance.randint(0, len(new)), letter)
        without_setter = chance.choice(old)
        if number % 2:  # nothing shifts
            new, without_setter = [*old, "k"], ""
        before[f"{name}.yaml"] = HEADER + with_variables(name, old)
        after[f"{name}.yaml"] = HEADER + with_variables(name, new, without_setter)
    shop.publish(before, "v3")
    shop.publish(after, "v4")
    shop.root = shop.place / "pods" / "shop"
    program("get", f"{shop.upstream}.git/@v3", str(shop.root))
    for name in chance.sample(sorted(before), 10):
        edit(shop.root / name, "    env:\n", "    env:\n    - name: OWN # ours\n")
    expected = shop.copy("by-command")
    program("update", f"{expected}@v4")
    results = evaluate(shop.root, "--", "ref=v4")
    named = {result["file"]["path"] for result in results if "kpt may" in result["message"]}
    assert set() < named < set(before)
    for name in before:
        got, wanted = ((root / name).read_text() for root in (shop.root, expected))
        if name not in named:
            assert got.split() == wanted.split(), name
        assert re.findall(r"\S+ # kpt-set.*", got) == re.findall(r"\S+ # kpt-set.*", wanted), name
        assert set(wanted.removeprefix(HEADER).split()) <= set(got.split()), name


def test_a_header_is_not_repeated_in_silence(shop: Shop) -> None:
    new_heads = {
        "described": HEADER + "# The new description.\n",
        "attached": HEADER.rstrip() + "\n# The description.\n",
        "relicensed": "# Licensed under a different licence.\n\n# The description.\n",
    }
    old_head = HEADER + "# The description.\n"
    shop.publish({f"{n}.yaml": old_head + with_variables(n, ["b"]) for n in new_heads}, "v3")
    shop.publish({f"{n}.yaml": h + with_variables(n, ["b"]) for n, h in new_heads.items()}, "v4")
    shop.root = shop.place / "pods" / "shop"
    program("get", f"{shop.upstream}.git/@v3", str(shop.root))
    results = evaluate(shop.root, "--", "ref=v4")
    named = {result["file"]["path"] for result in results if "kpt may" in result["message"]}
    assert named == {"relicensed.yaml"}
    for name in ("described", "attached"):
        head = (shop.root / f"{name}.yaml").read_text().partition("apiVersion")[0]
        assert head.split() == new_heads[name].split()
