"""Which release or commit is the base of a copy that mixes several."""

import pytest

import pkgupdate
from tests.support.adoption import resource
from tests.support.example import git


def manifests(image, *settings, labels=()):
    """labels: the version label of each further resource."""
    container = f"      containers:\n      - name: main\n        image: example.com/app:{image}\n"
    documents = [
        "apiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: app\n"
        f"spec:\n  template:\n    spec:\n{container}",
        resource("settings", **dict.fromkeys(settings, "enabled")),
        resource("filler"),
    ]
    for number, label in enumerate(labels):
        documents.append(
            f"apiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: account{number}\n"
            f"  labels:\n    app.kubernetes.io/version: {label}\n"
        )
    return {"all.yaml": "---\n".join(documents)}


def base_of(fork, copy):
    fork.edit(copy)
    return pkgupdate.adopt("p", f"{fork.address}/all.yaml").base


@pytest.mark.parametrize(
    ("image", "labels", "expected"),
    [
        pytest.param("v1.1.0", ["v1.1.0", "v1.1.0"], "v1.1.0", id="images and labels"),
        pytest.param("v1.1.0", ["v1.0.0", "v1.0.0"], "v1.0.0", id="only the image"),
        pytest.param("v1.0.0", ["v1.1.0", "v1.1.0"], "v1.0.0", id="only the labels"),
        pytest.param("v1.1.0", ["v1.0.0", "v1.1.0"], "v1.0.0", id="labels that disagree"),
    ],
)
def test_a_release_that_images_and_labels_name_beats_a_closer_one(fork, image, labels, expected):
    fork.release(manifests("v1.0.0", labels=["v1.0.0"] * 2), "v1.0.0")
    fork.release(manifests("v1.1.0", "audit", labels=["v1.1.0"] * 2), "v1.1.0")
    assert base_of(fork, manifests(image, "own", labels=labels)).tag == expected


def test_a_label_that_the_team_added_names_no_release(fork):
    fork.release(manifests("v1.0.0"), "v1.0.0")
    fork.release(manifests("v1.1.0", "audit"), "v1.1.0")
    assert base_of(fork, manifests("v1.1.0", labels=["v1.1.0"])).tag == "v1.0.0"


@pytest.mark.parametrize(
    ("image_on_main", "taken", "is_commit"),
    [
        pytest.param("v1.0.0", "abc", True, id="all of its changes"),
        pytest.param("v1.0.0", "ab", False, id="most of them"),
        pytest.param("latest", "abc", False, id="all but its image"),
    ],
)
def test_a_commit_beats_a_close_release_only_if_the_copy_has_all_of_it(
    fork, monkeypatch, image_on_main, taken, is_commit
):
    monkeypatch.setenv("GIT_COMMITTER_DATE", "2024-01-01T00:00:00Z")
    released = fork.release(manifests("v1.0.0"), "v1.0.0")
    monkeypatch.setenv("GIT_COMMITTER_DATE", "2024-02-01T00:00:00Z")
    later = fork.release(manifests(image_on_main, *"abc"))
    base = base_of(fork, manifests("v1.0.0", "own", *taken))
    assert base.commit == (later if is_commit else released)


def test_a_commit_wins_if_no_release_is_close(fork):
    fork.release(manifests("v1.0.0"), "v1.0.0")
    later = fork.release(manifests("v1.0.0", *"abcdefghijklmnop"))
    assert base_of(fork, manifests("v1.0.0", *"abcdefghijklmno")).commit == later


@pytest.mark.parametrize("prefix", ["release-", "release-v", "release/", "releases/v"])
def test_tags_that_only_say_release_name_the_whole_repository(fork, prefix):
    fork.release(manifests("latest"), f"{prefix}1.0.0")
    fork.release(manifests("latest", "audit"), f"{prefix}1.1.0")
    fork.release(manifests("latest", "audit", "unreleased"))
    assert base_of(fork, manifests("latest", "own")).tag == f"{prefix}1.0.0"
    fork.ok("update", "p@latest", "--allow-dirty")
    assert "audit" in fork.read("all.yaml")
    assert "unreleased" not in fork.read("all.yaml")


def test_of_equal_releases_a_chart_is_based_on_the_one_with_its_number(fork):
    def chart(version):
        metadata = f"apiVersion: v2\nname: app\nversion: {version}\nappVersion: {version}\n"
        return {"Chart.yaml": metadata, "templates/settings.yaml": resource("settings")}

    for tag in ("1.21.0", "1.21.1", "1.21.2"):
        fork.release(chart("1.0.0"), tag)  # only its archives get the number
    fork.edit(chart("1.21.1"))
    assert pkgupdate.adopt("p", fork.address).base.tag == "1.21.1"
    fork.ok("update", "p@1.21.2", "--allow-dirty")
    assert "appVersion: 1.21.2" in fork.read("Chart.yaml")


def test_a_commit_that_only_the_cache_still_has_is_no_base(fork):
    released = fork.release(manifests("v1.0.0"), "v1.0.0")
    fork.release(manifests("v1.0.0", "withdrawn"))
    fork.ok("get", f"{fork.address}@main", "earlier")
    git(fork.upstream, "reset", "--hard", released)
    assert base_of(fork, manifests("v1.0.0", "withdrawn")).commit == released


@pytest.mark.parametrize("is_valid", [True, False])
def test_a_commit_with_invalid_yaml_does_not_beat_a_release(fork, is_valid):
    (text,) = manifests("v1.0.0").values()
    typo = text.replace("\n  name: filler", "\n  name: filler\n    namespace: shop")
    valid = typo.replace("    namespace", "  namespace")
    earlier = fork.release({"all.yaml": valid if is_valid else typo})
    released = fork.release({"all.yaml": f"{valid}immutable: true\n"}, "v1.0.0")
    base = base_of(fork, {"all.yaml": valid.replace("app:v1.0.0", "app:own")})
    assert base.commit == (earlier if is_valid else released)
