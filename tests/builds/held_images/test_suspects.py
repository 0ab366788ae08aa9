"""Reading only the suspects gives the result of reading every file."""

import random

import pytest

from pkgupdate.builds.held_images import manifests
from tests.support.deployers import WEB, kustomization
from tests.support.held_images import held_in_memory
from tests.support.seeds import rounds

APPS = "web", "mail", "queue"


def workload(name, image):
    return WEB.replace("example.com/web:1", image).replace("name: web\n", f"name: {name}\n")


def release(tags, *, pins_in_kustomization):
    files = {}
    for app, tag in tags.items():
        suffix = "" if app in pins_in_kustomization else f":{tag}"
        files[f"{app}.yaml"] = workload(app, f"example.com/{app}{suffix}")
    images = [{"name": f"example.com/{app}", "newTag": tags[app]} for app in pins_in_kustomization]
    if images:
        files |= kustomization("", resources=list(files), images=images)
    return files


def random_edits(chance):
    edits = {}
    for _ in range(chance.randint(1, 2)):
        app = chance.choice(APPS)
        name = chance.choice([app, "own"])
        registry = chance.choice(["example.com", "mirror.example.com"])
        image = f"{registry}/{chance.choice([app, 'fork'])}:{chance.choice('012')}"
        edits[f"{chance.choice([name, 'copy'])}.yaml"] = workload(name, image)
    return edits


@pytest.mark.integration
def test_no_held_image_is_outside_the_suspects(monkeypatch):
    chance, held = random.Random(3), 0
    for _ in range(rounds(600, default=60)):
        pins = chance.sample(APPS, chance.choice([0, 0, 1]))
        original = release(dict.fromkeys(APPS, "1"), pins_in_kustomization=pins)
        upstream = release({app: chance.choice("12") for app in APPS}, pins_in_kustomization=pins)
        edits = random_edits(chance)
        reasons = held_in_memory(original, upstream, edits)
        with monkeypatch.context() as patch:
            for name in ("files_that_may_raise", "files_that_may_hold"):
                patch.setattr(manifests, name, every_file)
            assert held_in_memory(original, upstream, edits) == reasons, (upstream, edits)
        held += bool(reasons)
    assert held > 5


def every_file(package, *_):
    return package.released_files() | package.own_files
