"""Shortening never hides what the reader decides on: image tags, and workloads in lists."""

import random
import re
from collections.abc import Iterator

import pytest

from pkgupdate.document.values import MISSING
from pkgupdate.merge.decisions import Decision, Kind, Rule, Subject
from pkgupdate.references.importance import important_first
from pkgupdate.report.display import cut_around_difference
from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.report import make_report
from pkgupdate.report.text import render_text
from tests.support.applied_changes import decision, one_line
from tests.support.reports import both_texts, short_text

IMAGE = "spec.template.spec.containers[name=edge-gateway-controller].image"
REGISTRIES = ("", "quay.io/", "localhost:5000/", "123456789012.dkr.ecr.eu-central-1.amazonaws.com/")
PATHS = ("redis", "edge/controller", "platform-team/third-party/edge-gateway/admission-controller")
TAGS = ("v0.{}.7", "{}.4-debian-12-r3", "RELEASE.2024-11-07T00-{}-20Z", "main-{}f3c9e1b7d20a4c6")
TEXTS = (
    "{}",
    "{}",
    "--config-reloader-image={}",
    "exec /usr/bin/launcher --retries 5 --wait-for-network --run {} --log-format json --port 80",
    "kind: Pod\nimage: {}\nrestartPolicy: Never\n",
)


def workload(name: str) -> str:
    return f"apps/Deployment/edge/{name}"


def random_values(rng: random.Random) -> tuple[list[str], list[str]]:
    """Return an original, an upstream and a local value with an image, and their tags."""
    tags = [rng.choice(TAGS).format(number) for number in rng.sample(range(10, 60), 3)]
    text = rng.choice(TEXTS)
    registries = REGISTRIES[1:] if text.startswith("exec") else REGISTRIES
    names = [rng.choice(registries) + rng.choice(PATHS) for _ in tags]
    if rng.random() < 0.5:
        names = names[:1] * 3
    digests = [rng.choice(("", f"@sha256:{rng.getrandbits(256):064x}")) for _ in tags]
    images = map("{}:{}{}".format, names, tags, digests)
    return [text.format(image) for image in images], tags


def places(
    values: list[str], tags: list[str], name: str
) -> Iterator[tuple[list[Decision], list[str]]]:
    """Yield the decisions for each part of a report, with the tags that it must show."""
    original, upstream, local = values
    applied = decision(IMAGE, original, upstream, workload(name))
    collision = applied._replace(kind=Kind.COLLISION, rule=Rule.EDIT_EDIT, local=local)
    withheld = applied._replace(kind=Kind.WITHHELD, rule=Rule.PROTECTED, result=original)
    for single, shown in ((applied, tags[:2]), (collision, tags), (withheld, tags[:2])):
        yield [single], shown
        yield [single._replace(resource=workload(f"{name}-{n}")) for n in range(3)], shown
    # Many collisions get one row each.
    others = [
        collision._replace(path=(f"field{n}",), original="a", upstream="b", local="c", result="b")
        for n in range(8)
    ]
    yield [collision, *others], tags
    yield [decision(IMAGE, MISSING, upstream, workload(name))], tags[1:2]
    yield [decision(IMAGE, original, MISSING, workload(name))], tags[:1]


@pytest.mark.integration
@pytest.mark.parametrize("seed", range(4))
@pytest.mark.usefixtures("own_words_shown")
def test_changed_image_shows_its_tags_at_every_width(seed: int) -> None:
    rng = random.Random(seed)
    for _ in range(25):
        width = rng.randint(80, 120)
        name = rng.choice(("web", "edge-gateway-leader", "edge-gateway-controller-of-the-west"))
        for decisions, tags in places(*random_values(rng), name):
            report = make_report("update", decisions, [])
            text = render_text(report, width=width)
            assert max(map(len, text.splitlines())) <= width, text
            for output in (
                text,
                short_text(report, width=width),
                render_markdown(report).replace("\\", ""),
            ):
                assert all(tag in output for tag in tags), output


def test_pinned_image_from_another_registry_shows_both_tags() -> None:
    old = f"old-hub.example.com/edge-gateway/controller:v0.41.7@sha256:{'a' * 64}"
    new = f"registry.example.org/edge-gateway/controller:v0.58.3@sha256:{'b' * 64}"
    change = decision(IMAGE, old, new, workload("edge-gateway-controller"))
    text = both_texts(make_report("update", [change], []), width=100)
    assert re.findall(r"v0\.\d+\.\d", text) == ["v0.41.7", "v0.58.3"] * 2
    assert "a" * 13 not in text


@pytest.mark.parametrize("digests", [("a" * 64, "b" * 64), ("a" * 63 + "1", "a" * 63 + "2")])
def test_new_digest_of_the_same_tag_shows_the_tag_and_a_difference(digests) -> None:
    old, new = cut_around_difference(*(f"quay.io/a/web:v1.2@sha256:{d}" for d in digests), 40)
    assert "v1.2@" in old and new.startswith("v1.2@")
    assert not old.endswith(new)


def test_change_beside_a_changed_image_stays_visible() -> None:
    text = "run quay.io/a/web:{} with a long list of options and --mode={} and then some more"
    old, new = cut_around_difference(text.format("v1", "safe"), text.format("v2", "fast"), 60)
    assert "web:v1" in old and "safe" in old
    assert "web:v2" in new and "fast" in new


def test_shortened_group_names_its_workload_first() -> None:
    kinds = ("ConfigMap", "ServiceAccount", "Service", "Secret", "apps/DaemonSet")
    changes = [
        decision("metadata.labels.chart", "a", "b", f"{kind}/edge/node-local-dns-cache")
        for kind in kinds
    ]
    text = one_line(render_text(make_report("update", changes, []), width=80))
    assert re.search(r"in DaemonSet node-local-dns-cache.* and \d more", text)


def test_shortened_section_keeps_workloads_and_images() -> None:
    resources = [*(f"ConfigMap/edge/c{n}" for n in range(50)), "apps/StatefulSet/edge/db"]
    added = [decision("data", MISSING, "x", name) for name in resources]
    added = [d._replace(path=(), subject=Subject.RESOURCE) for d in added]
    withheld = [decision(f"data.k{n}", "a", "b", "ConfigMap/edge/c") for n in range(40)]
    withheld.append(decision(IMAGE, "redis:7.1", "redis:7.2", workload("cache")))
    withheld = [d._replace(kind=Kind.WITHHELD, rule=Rule.PROTECTED) for d in withheld]
    text = render_text(make_report("update", added + withheld, []))
    assert text.count("more: -v lists them") == 2
    assert "StatefulSet db" in text and "redis:7.2" in text


def test_images_come_before_workloads_and_the_rest_keeps_its_order() -> None:
    names = ["Service/b", "ConfigMap/image-puller", "apps/DaemonSet/a", "Kafka/a spec.image"]
    assert important_first(names) == [names[3], names[2], names[0], names[1]]


def test_file_with_spaces_in_its_name_is_not_taken_for_a_kind() -> None:
    changed = decision("replicas", "1", "2", "")
    changes = [changed._replace(file=f"site values {n}.yaml") for n in range(3)]
    report = make_report("update", changes, [])
    for output in (both_texts(report), render_markdown(report)):
        assert "3 files" in output and "3 ×" not in output
