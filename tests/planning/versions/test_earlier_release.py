"""`adopt` records an earlier release that explains some edits, and the first update asks once."""

import json
import random
import shlex
from pathlib import Path

import pytest
import yaml

import pkgupdate
from tests.support.adoption import annotations, resource
from tests.support.advice import advised_commands
from tests.support.example import git

LAYOUTS = ("folder", "file", "selected files", "joined")
OTHERS = {f"{name}.yaml": resource(name) for name in ("one", "two", "three", "four", "five")}


def workload(image, label=None):
    labels = f"  labels:\n    app.kubernetes.io/version: {label}\n" if label else ""
    return (
        f"apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: app\n{labels}spec:\n"
        f"  template:\n    spec:\n      containers:\n      - name: main\n"
        f"        image: example.com/app:{image}\n"
    )


def files(image, *settings, label=None):
    """Each setting has three lines, so that two of them outweigh one."""
    data = {f"{name}-{number}": "enabled" for name in settings for number in range(3)}
    return {"app.yaml": workload(image, label), "settings.yaml": resource("settings", **data)}


def joined(manifests):
    return {"all.yaml": "---\n".join(manifests.values())}


def publish(fork, manifests, tag, layout="folder"):
    unrelated = OTHERS if layout == "selected files" else {}
    fork.release(joined(manifests) if layout == "file" else manifests | unrelated, tag)


def adopt(fork, manifests, *options, layout="folder"):
    fork.edit(joined(manifests) if layout in ("file", "joined") else manifests)
    address = f"{fork.address}/all.yaml" if layout == "file" else fork.address
    output = fork.ok("adopt", "p", address, *options)
    fork.edit({})
    return output


def half_upgraded(fork, *options, layout="folder"):
    """The copy has two of the three settings that v1.1.0 added."""
    publish(fork, files("v1.0.0"), "v1.0.0", layout)
    for tag in ("v1.1.0", "v1.2.0", "v1.3.0"):
        publish(fork, files(tag, "cache", "queue", "audit"), tag, layout)
    return adopt(fork, files("v1.1.0", "cache", "queue"), *options, layout=layout)


def questions(fork, tag, *options):
    report = json.loads(fork.ok("update", f"p@{tag}", "--format=json", *options))
    return [r["message"] for r in report["verdict"]["reasons"] if r["name"] == "guessed"]


def settings():
    texts = (path.read_text() for path in Path("p").glob("*.yaml"))
    documents = [document for text in texts for document in yaml.safe_load_all(text)]
    (data,) = [d["data"] for d in documents if d["metadata"]["name"] == "settings"]
    return {key.partition("-")[0] for key in data if "-" in key}


def follow_advice(fork, question):
    (advice,) = advised_commands(question)
    fork.ok("undo", "p")
    fork.ok(*shlex.split(advice.command)[1:])
    fork.edit({})


@pytest.mark.parametrize("layout", LAYOUTS)
def test_the_first_update_keeps_the_edits_and_asks_once(fork, layout):
    assert "equals v1.0.0 rather than v1.1.0" in half_upgraded(fork, layout=layout)
    assert annotations()["resembles"] == "v1.0.0"

    (question,) = questions(fork, "v1.2.0")
    assert "audit-0" in question
    assert settings() == {"cache", "queue"}
    assert "resembles" not in annotations()

    fork.edit({})
    assert questions(fork, "v1.3.0") == []


@pytest.mark.parametrize("layout", LAYOUTS)
def test_the_advised_command_completes_the_upgrade(fork, layout):
    half_upgraded(fork, layout=layout)
    (question,) = questions(fork, "v1.2.0")
    follow_advice(fork, question)
    assert settings() == {"cache", "queue", "audit"}
    assert questions(fork, "v1.2.0") == []


def test_the_record_is_no_doubt_that_keeps_setup_from_adopting(fork):
    half_upgraded(fork, "--dry-run")
    assert not pkgupdate.adopt("p", fork.address).is_in_doubt


def test_a_run_that_merges_nothing_leaves_the_question_open(fork):
    half_upgraded(fork)
    assert questions(fork, "v1.1.0") == []
    assert questions(fork, "v1.2.0", "--dry-run")
    assert questions(fork, "v1.2.0")


def test_a_team_that_has_caught_up_is_not_asked(fork):
    half_upgraded(fork)
    fork.edit(files("v1.1.0", "cache", "queue", "audit"))
    assert questions(fork, "v1.2.0") == []
    assert "resembles" not in annotations()


def test_a_strategy_that_drops_the_edits_asks_nothing(fork):
    half_upgraded(fork)
    fork.edit({"Kptfile": fork.read("Kptfile").replace("resource-merge", "force-delete-replace")})
    assert questions(fork, "v1.2.0") == []
    assert "audit" in settings()


@pytest.mark.parametrize("strategy", ["force-delete-replace", "copy-merge"])
def test_nor_does_such_a_strategy_on_the_command_line(fork, strategy):
    half_upgraded(fork)
    assert questions(fork, "v1.2.0", "--strategy", strategy) == []
    assert "audit" in settings()


def test_a_merge_on_the_command_line_asks_whatever_the_kptfile_says(fork):
    half_upgraded(fork)
    fork.edit({"Kptfile": fork.read("Kptfile").replace("resource-merge", "force-delete-replace")})
    assert questions(fork, "v1.2.0", "--strategy", "resource-merge")


@pytest.mark.parametrize("layout", LAYOUTS)
def test_a_field_that_upstream_has_reverted_is_not_asked_about(fork, layout):
    half_upgraded(fork, layout=layout)
    reverted = files("v1.4.0", "cache", "queue")
    partly = {"settings.yaml": reverted["settings.yaml"] + "  audit-2: enabled\n"}
    publish(fork, reverted | partly, "v1.4.0", layout)
    publish(fork, reverted, "v1.5.0", layout)

    (question,) = questions(fork, "v1.4.0", "--dry-run")
    assert "audit-2" in question
    assert "audit-0" not in question
    assert questions(fork, "v1.5.0") == []
    assert "resembles" not in annotations()


def test_the_update_still_asks_if_upstream_has_withdrawn_that_release(fork):
    half_upgraded(fork)
    git(fork.upstream, "tag", "--delete", "v1.0.0")
    (question,) = questions(fork, "v1.2.0")
    assert "cannot be read" in question


def test_a_base_that_the_user_names_is_not_questioned(fork):
    half_upgraded(fork)
    fork.ok("adopt", "p", "--original", "v1.1.0")
    assert "resembles" not in annotations()


def test_an_old_image_is_left_to_the_checks_of_images(fork):
    publish(fork, files("v1.0.0"), "v1.0.0")
    publish(fork, files("v1.1.0", *"abcd"), "v1.1.0")
    adopt(fork, files("v1.0.0", *"abcd"))
    assert "ref: v1.1.0" in fork.read("Kptfile")
    assert "resembles" not in annotations()


def test_an_omitted_resource_is_an_edit(fork):
    publish(fork, files("v1.0.0"), "v1.0.0", "file")
    publish(fork, files("v1.1.0", "cache") | {"extra": resource("extra")}, "v1.1.0", "file")
    adopt(fork, files("v1.1.0", "cache"), layout="file")
    assert annotations()["version"] == "v1.1.0"
    assert "resembles" not in annotations()


@pytest.mark.parametrize("layout", ["folder", "file"])
def test_replaced_numbers_do_not_hide_a_resource_of_a_skipped_release(fork, layout):
    publish(fork, files("v1.0.0", label="v1.0.0"), "v1.0.0", layout)
    for tag in ("v1.1.0", "v1.2.0", "v1.3.0"):
        publish(fork, files(tag, label=tag) | {"extra.yaml": resource("extra")}, tag, layout)
    adopt(fork, files("v1.2.0", label="v1.2.0"), layout=layout)
    (question,) = questions(fork, "v1.3.0")
    follow_advice(fork, question)
    assert any("name: extra" in path.read_text() for path in Path("p").glob("*.yaml"))


@pytest.mark.parametrize("seed", range(6))
def test_no_mixture_of_two_releases_silently_lacks_a_setting(fork, seed):
    chance = random.Random(seed)
    layout, has_labels = chance.choice(LAYOUTS), chance.random() < 0.5
    added = ["cache", "queue", "audit", "trace"]

    def version(tag, names):
        return files(tag, *names, label=tag if has_labels else None)

    publish(fork, version("v1.0.0", []), "v1.0.0", layout)
    for tag in ("v1.1.0", "v1.2.0"):
        publish(fork, version(tag, added), tag, layout)
    taken = [name for name in added if chance.random() < 0.6]
    adopt(fork, version(chance.choice(["v1.0.0", "v1.1.0"]), taken), layout=layout)

    for question in questions(fork, "v1.2.0", "--on-conflict", "upstream"):
        assert settings() == set(taken)
        follow_advice(fork, question)
        assert questions(fork, "v1.2.0") == []
    assert settings() == set(added)
