"""Only a release's own images name it, for the base and for the copy's version alike."""

import random

import pytest

import pkgupdate
from pkgupdate.adoption import search
from pkgupdate.upstream.release_images import ReleaseImages, scan_images
from pkgupdate.upstream.versions import parse_version
from tests.support.command_fixtures import fork, isolated_home, run, upstream
from tests.support.release_assets import RELEASES, assets
from tests.support.seeds import seeds

__all__ = ["assets", "fork", "isolated_home", "run", "upstream"]


def images(text):
    return scan_images(f"image: {image}".encode() for image in text.split())


def named(copy, files):
    releases = [parse_version(tag) for tag in files]
    read = {tag: text and images(text) for tag, text in files.items()}
    test = ReleaseImages(releases, lambda release: read[release.tag])
    return [release.tag for release in test.named_by(images(copy))]


CASES = {
    "its own image": ("a:2.0", {"v1.0": "a:1.0", "v2.0": "a:2.0"}, ["v2.0"]),
    "the release lacks the tag": ("h:1.0", {"v1.0": "h:0.1", "v2.0": "h:1.0"}, []),
    "the previous release has it": ("h:2.0", {"v1.0": "h:2.0", "v2.0": "h:2.0"}, []),
    "a prerelease had it": (
        "a:2.0",
        {"v1.0": "a:1.0", "v2.0-rc.1": "a:2.0", "v2.0": "a:2.0"},
        ["v2.0"],
    ),
    "every release has the first's number": ("h:1.0", {"v1.0": "h:1.0", "v2.0": "h:1.0"}, []),
    "the package is newer than the repository": (
        "h:2.0",
        {"v1.0": None, "v2.0": "h:2.0", "v3.0": "h:2.0"},
        [],
    ),
    "one of two disagrees": ("a:1.0 b:2.0", {"v1.0": "a:1.0", "v2.0": "a:2.0 b:2.0"}, ["v1.0"]),
    "one of two is unversioned": ("a:main b:2.0", {"v1.0": "a:0.1", "v2.0": "a:2.0 b:2.0"}, []),
    "one of two was not copied": ("b:2.0", {"v1.0": "a:1.0", "v2.0": "a:2.0 b:2.0"}, ["v2.0"]),
    "a renamed one disagrees": ("old-a:0.9 b:2.0", {"v1.0": "a:1.0", "v2.0": "a:2.0 b:2.0"}, []),
    "the team's own image": ("mine:2.0", {"v1.0": "a:1.0", "v2.0": "a:2.0"}, []),
}


@pytest.mark.parametrize(("copy", "files", "expected"), CASES.values(), ids=CASES)
def test_which_releases_a_copy_names(copy, files, expected):
    assert named(copy, files) == expected


@pytest.mark.parametrize(
    "text",
    [
        "image: registry.example.com:5000/team/app:v1.2.0@sha256:00  # from: a:3.0",
        '- {name: main, image: "{{ registry }}/app:1.2.0"}',
        "images:\n- name: example.com/app\n  newName: mirror/other\n  newTag: v1.2.0",
        "image:\n  repository: 'example.com/app'\n  tag: \"1.2.0\"",
    ],
    ids=["port, digest and comment", "template", "kustomization", "values"],
)
def test_a_scan_finds_the_name_of_a_tag(text):
    assert scan_images([text.encode()]) == {("app", "1.2.0")}


def manifest(image, flags, helper):
    lines = ["apiVersion: v1", "kind: Pod", "metadata:", "  name: app", "spec:", "  containers:"]
    lines += ["  - name: helper", f"    image: other.example.com/helper:{helper}"]
    lines += ["  - name: app", f"    image: example.com/app:{image}", "    args:"]
    lines += [f"    - --{flag}" for flag in ("port", "log", "cache", "metrics", *flags)]
    return "\n".join(lines) + "\n"


NUMBERS = ("0.8.0", "0.9.0", "0.9.1", "1.0.0", "1.1.0")


def random_history(chance):
    """Return each commit's image, flags and tags, and the copy's image and flags."""
    has_own_numbers = chance.random() < 0.5
    commits, flags = [], []
    for index, number in enumerate(NUMBERS):
        image = f"7.{index}.0" if has_own_numbers else number
        for tags in ([f"v{number}"], [])[: chance.choice((1, 2))]:
            flags = [*flags[chance.randrange(2) :], f"flag{len(commits)}"]
            commits.append((image, flags, tags))
    image, flags, _ = chance.choice(commits[:-1])
    if chance.random() < 0.3:
        image = commits[-1][0]  # raised by a bot
    return commits, (image, [*flags, "mine"])


@pytest.mark.parametrize("seed", seeds(40, default=2))
def test_an_unrelated_image_changes_neither_the_base_nor_the_selected_version(fork, seed):
    chance = random.Random(seed)
    commits, copied = random_history(chance)
    numbers = ["5.5.5", NUMBERS[0], *chance.sample(NUMBERS[1:], 2)]
    helpers = {f"app{index}": f"v{number}" for index, number in enumerate(numbers)}

    def packages(image, flags):
        return {f"{name}/a.yaml": manifest(image, flags, tag) for name, tag in helpers.items()}

    for image, flags, tags in commits:
        fork.release(packages(image, flags), *tags)
    fork.edit(packages(*copied))

    results = set()
    for name in helpers:
        base = pkgupdate.adopt(f"p/{name}", f"{fork.address}/{name}/a.yaml").base
        fork.edit({})
        fork.ok("update", f"p/{name}", "--range", "minor", "--on-conflict", "upstream")
        selected = fork.read(f"{name}/Kptfile").partition("pkgupdate.dev/version: ")[2].split()[0]
        results.add((base.commit, selected))
        fork.edit({})
    assert len(results) == 1


@pytest.mark.parametrize("helper", ["v5.5.5", "v1.0.0", "v1.1.0"])
@pytest.mark.parametrize(("image", "base"), [("7.2", "v1.2.0"), ("7.1", None)])
def test_an_unrelated_image_does_not_choose_a_download(fork, assets, helper, image, base):
    for minor in range(3):
        assets[f"v1.{minor}.0"] = manifest(f"7.{minor}", [f"flag{minor}"], helper)
        fork.release({}, f"v1.{minor}.0")
    fork.edit({"a.yaml": manifest(image, [f"flag{image[-1]}"], helper)})
    address = f"{RELEASES}/latest/download/a.yaml"
    if base:
        assert pkgupdate.adopt("p", address).base.tag == base
    else:
        assert "name no release" in fork.run("adopt", "p", address).err


def test_a_long_history_is_searched_at_a_release_whose_images_disagree(fork, monkeypatch):
    for limit, value in {"MAX_EXHAUSTIVE_FILES": 0, "SHORTLIST": 2, "JUMPS": ()}.items():
        monkeypatch.setattr(search, limit, value)
    for minor in range(9):
        fork.release({"a.yaml": manifest(f"1.{minor}.0", [], f"1.{minor}.0")}, f"v1.{minor}.0")
    fork.edit({"a.yaml": manifest("2.0.0", [], "1.4.0")})
    assert pkgupdate.adopt("p", f"{fork.address}/a.yaml").base.tag == "v1.4.0"
