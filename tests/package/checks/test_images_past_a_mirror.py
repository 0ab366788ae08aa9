"""Warnings about new images that bypass a local mirror."""

import pytest

from pkgupdate.merge.policy import Policy
from pkgupdate.merge.policy_rules import KEEP_LOCAL
from tests.package.support import Files, merge, resource


def pod(image: str, name: str = "web") -> Files:
    return {
        f"{name}.yaml": resource(name, f"spec: {{containers: [{{image: {image}}}]}}\n", kind="Pod")
    }


OURS = pod("mirror.corp/web:v1")
NEW = {
    "from the old registry": ("quay.io/job:v1", OURS, "quay.io/job"),
    "from a third one": ("ghcr.io/x/job:v1", OURS, "ghcr.io/x/job"),
    "from ours": ("mirror.corp/job:v1", OURS, ""),
    "from Docker Hub": ("job:v1", OURS, "docker.io/library/job"),
    "any word": ("job", OURS, ""),
    "no registry is replaced": ("quay.io/job:v1", pod("quay.io/web:v3"), ""),
    "a local image uses that registry": (
        "quay.io/job:v1",
        OURS | pod("quay.io/own:v1", "own"),
        "",
    ),
}


@pytest.mark.integration
@pytest.mark.parametrize("name", NEW)
def test_new_image_that_bypasses_the_mirror_is_reported(name: str) -> None:
    image, local, reported = NEW[name]
    result = merge(pod("quay.io/web:v1"), pod("quay.io/web:v2") | pod(image, "job"), local)
    notes = [(d.file, d.note) for d in result.decisions if " is new" in d.note]
    wanted = [("job.yaml", f"{reported} is new; other images come from mirror.corp")]
    assert notes == (wanted if reported else [])


KUSTOMIZATION = "kustomization.yaml"


def uses(name: str, *images: str) -> Files:
    """A Pod with containers that have names of their own."""
    lines = "".join(
        f"  - name: {image.partition('=')[0]}\n    image: {image.partition('=')[2]}\n"
        for image in images
    )
    return {"web.yaml": resource(name, f"spec:\n  containers:\n{lines}", kind="Pod")}


def kustomization(*files: str, **images: str) -> Files:
    items = "".join(f"- name: quay.io/{name}\n  {to}\n" for name, to in images.items())
    text = f"resources: [{', '.join(files)}]\nimages:\n{items}"
    return {KUSTOMIZATION: f"kind: Kustomization\n{text}"}


def kptfile(*images: str) -> Files:
    functions = ", ".join(f"{{image: '{image}'}}" for image in images)
    return {"Kptfile": f"kind: Kptfile\npipeline: {{mutators: [{functions}]}}\n"}


WEB = pod("quay.io/web:v1")
DESCRIPTION = {
    "crd.yaml": resource(
        "jobs.x.io",
        "spec:\n  image:\n    description: |-\n      What runs, e.g.:\n\n"
        "      image: quay.io/job:v1\n    type: string\n",
        kind="CustomResourceDefinition",
    )
}
BASE: Files = {f"base/{KUSTOMIZATION}": kustomization(web="newName: quay.io/web")[KUSTOMIZATION]}
KNOWN: dict[str, tuple[Files, Files, Files, str]] = {
    "a second container has it": (
        uses("web", "web=quay.io/web:v1"),
        uses("web", "web=quay.io/web:v2", "init=quay.io/web:v2"),
        uses("web", "web=mirror.corp/web:v1"),
        "quay.io/web is upstream's image; the local package used mirror.corp/web",
    ),
    "from Docker Hub": (
        uses("web", "web=web:v1"),
        uses("web", "web=web:v2", "init=web:v2"),
        uses("web", "web=mirror.corp/web:v1"),
        "docker.io/library/web is upstream's image; the local package used mirror.corp/web",
    ),
    "two containers were joined": (
        uses("web", "a=quay.io/web:v1", "b=quay.io/web:v1"),
        uses("web", "main=quay.io/web:v2"),
        uses("web", "a=mirror.corp/web:v1", "b=mirror.corp/web:v1"),
        "quay.io/web is upstream's image; the local package used mirror.corp/web",
    ),
    "others are not replaced": (
        uses("web", "web=quay.io/web:v1", "log=quay.io/log:v1"),
        uses("web", "web=quay.io/web:v2", "log=quay.io/log:v1", "init=quay.io/web:v2"),
        uses("web", "web=mirror.corp/web:v1", "log=quay.io/log:v1"),
        "quay.io/web is upstream's image; the local package used mirror.corp/web",
    ),
    "one use of it is not replaced": (
        uses("web", "a=quay.io/web:v1", "b=quay.io/web:v1"),
        uses("web", "a=quay.io/web:v1", "b=quay.io/web:v1", "c=quay.io/web:v1"),
        uses("web", "a=mirror.corp/web:v1", "b=quay.io/web:v1"),
        "",
    ),
    "a collision shows it": (
        uses("web", "web=quay.io/old/web:v1"),
        uses("web", "web=quay.io/new/web:v1"),
        uses("web", "web=mirror.corp/web:v1"),
        "",
    ),
    "an override covers it": (
        WEB | kustomization("web.yaml", web="newTag: v1"),
        WEB | pod("quay.io/web:v1", "job") | kustomization("web.yaml", web="newTag: v2"),
        WEB | kustomization("web.yaml", web="newName: mirror.corp/web"),
        "",
    ),
    "an override replaces others": (
        WEB | kustomization("web.yaml", web="newTag: v1"),
        WEB
        | pod("quay.io/job:v1", "job")
        | kustomization("web.yaml", "job.yaml", web="newTag: v1"),
        WEB | kustomization("web.yaml", web="newName: mirror.corp/web"),
        "quay.io/job is new; other images come from mirror.corp",
    ),
    "an override names it in vain": (
        WEB | kustomization("web.yaml", web="newName: quay.io/web"),
        {"job.yaml": resource("job", "image: quay.io/web:v2\n", kind="Job")}
        | kustomization("job.yaml"),
        pod("mirror.corp/web:v1") | kustomization("web.yaml", web="newName: quay.io/web"),
        "quay.io/web is upstream's image; the local package used mirror.corp/web",
    ),
    "different override leaves it as it is": (
        WEB | BASE,
        WEB | BASE | pod("quay.io/web:v1", "job"),
        WEB | BASE | kustomization("base", web="newName: mirror.corp/web"),
        "",
    ),
    "most of them are replaced": (
        uses("web", "a=quay.io/a:v1", "b=quay.io/b:v1", "c=quay.io/c:v1"),
        uses("web", "a=quay.io/a:v1", "b=quay.io/b:v1", "c=quay.io/c:v1", "d=quay.io/d:v1"),
        uses("web", "a=mirror.corp/a:v1", "b=mirror.corp/b:v1", "c=quay.io/c:v1"),
        "quay.io/d is new; other images come from mirror.corp",
    ),
    "only one of them is replaced": (
        uses("web", "a=quay.io/a:v1", "b=quay.io/b:v1"),
        uses("web", "a=quay.io/a:v1", "b=quay.io/b:v1", "d=quay.io/d:v1"),
        uses("web", "a=mirror.corp/a:v1", "b=quay.io/b:v1"),
        "",
    ),
    "in several files": (
        WEB,
        WEB | pod("quay.io/job:v1", "job") | pod("quay.io/job:v1", "task"),
        OURS,
        "quay.io/job (in 2 files) is new; other images come from mirror.corp",
    ),
    "upstream moved one that is not replaced": (
        uses("web", "a=quay.io/a:v1", "b=quay.io/b:v1", "c=quay.io/c:v1"),
        uses("web", "a=quay.io/a:v1", "b=quay.io/b:v1", "c=ghcr.io/x/c:v1"),
        uses("web", "a=mirror.corp/a:v1", "b=mirror.corp/b:v1", "c=quay.io/c:v1"),
        "",
    ),
    "functions are not replaced": (
        WEB | kptfile("quay.io/label:v1"),
        WEB | kptfile("quay.io/label:v1", "ghcr.io/x/name:v1"),
        OURS | kptfile("quay.io/label:v1"),
        "",
    ),
    "functions alone are replaced": (
        WEB | kptfile("quay.io/label:v1"),
        WEB | kptfile("quay.io/label:v1", "quay.io/name:v1"),
        WEB | kptfile("mirror.corp/label:v1"),
        "quay.io/name is new; other images come from mirror.corp",
    ),
    "the first function": (
        WEB | kptfile(),
        WEB | kptfile("quay.io/label:v1"),
        OURS | kptfile(),
        "quay.io/label is new; other images come from mirror.corp",
    ),
    "a description names it": (WEB, WEB | DESCRIPTION, OURS, ""),
    "a function of kpt's own": (
        WEB | {"Kptfile": "kind: Kptfile\n"},
        WEB | {"Kptfile": "kind: Kptfile\npipeline: {mutators: [{image: set-labels:v1}]}\n"},
        OURS | {"Kptfile": "kind: Kptfile\n"},
        "",
    ),
}


@pytest.mark.integration
@pytest.mark.parametrize("name", KNOWN)
def test_replaced_image_that_bypasses_the_mirror_is_reported(name: str) -> None:
    original, upstream, local, reported = KNOWN[name]
    notes = {d.note for d in merge(original, upstream, local).decisions if d.note}
    assert {n for n in notes if " is new;" in n or "package used" in n} == (
        {reported} if reported else set()
    )


def values(registry: str, **images: str) -> Files:
    """The values of a chart; each image has its registry, or that of all, in a field of its own."""
    lines = [
        f"{name}:\n  image:\n    # where from\n    registry: {host or registry}\n"
        f"    repository: shop/{name}\n    tag: v1\n"
        for name, host in images.items()
    ]
    return {"values.yaml": "".join(lines)}


@pytest.mark.parametrize(
    ("host", "reported"),
    [
        ("docker.io", "docker.io/shop/job"),
        ("docker.io/", "docker.io/shop/job"),
        ("mirror.corp", ""),
        ('""', ""),
    ],
)
def test_new_image_in_helm_values_is_reported(host: str, reported: str) -> None:
    upstream = values("docker.io", web="", job=host)
    result = merge(values("docker.io", web=""), upstream, values("mirror.corp", web=""))
    notes = [decision.note for decision in result.decisions if " is new" in decision.note]
    assert notes == ([f"{reported} is new; other images come from mirror.corp"] if reported else [])


def test_kpt_compat_adds_no_decision() -> None:
    upstream = pod("quay.io/web:v2") | pod("quay.io/job:v1", "job")
    result = merge(pod("quay.io/web:v1"), upstream, OURS, Policy(kpt_compat=True))
    assert not any(d.note for d in result.decisions)


@pytest.mark.integration
@pytest.mark.parametrize("own", ["{{ .Images.Web }}", "${WEB}", "mirror.corp/rebuilt:v1"])
@pytest.mark.parametrize("registry", ["quay.io", "ghcr.io"])
def test_new_container_with_an_image_that_was_replaced_is_reported(own: str, registry: str) -> None:
    new = f"{registry}/shop/web"
    upstream = uses("web", "web=quay.io/shop/web:v1", f"init={new}:v2")
    result = merge(uses("web", "web=quay.io/shop/web:v1"), upstream, uses("web", f"web='{own}'"))
    messages = [w.message for w in result.warnings if w.check == "unmirrored-image"]
    assert messages == [f"{new} is upstream's image; the local package used `{own}`"]


def test_image_of_a_deleted_container_was_not_replaced() -> None:
    original = uses("web", "web=quay.io/web:v1", "log=quay.io/log:v1")
    upstream = original | pod("quay.io/log:v1", "job")
    assert not merge(original, upstream, uses("web", "web=quay.io/web:v1")).warnings


def test_all_images_that_leave_the_mirror_are_named_together() -> None:
    original = uses("web", "web=quay.io/web:v1", "log=quay.io/a/log:v1")
    upstream = uses("web", "web=quay.io/web:v1", "log=ghcr.io/b/log:v2", "init=quay.io/web:v1")
    local = uses("web", "web=mirror.corp/web:v1", "log=mirror.corp/log:v1")
    warnings = merge(original, upstream | pod("quay.io/job:v1", "job"), local).warnings
    assert {w.brief for w in warnings if w.check == "unmirrored-image"} == {
        "3 images do not come from your mirror.corp: `log`, `job`, `web`"
    }


FORMS = {
    "web.yaml": uses("web", "a=%s/acme/web:%s")["web.yaml"],
    "flags.yaml": "args:\n- --image=%s/acme/web:%s\n",
    "values.yaml": "image:\n  registry: %s\n  repository: acme/web\n  tag: %s\n",
}


@pytest.mark.parametrize("file", FORMS)
def test_a_mirror_of_the_registry_that_upstream_leaves_is_reported(file: str) -> None:
    sides = ("docker.io", "v1"), ("ghcr.io", "v2"), ("hub.corp", "v1")
    (warning,) = merge(*({file: FORMS[file] % side} for side in sides)).warnings
    assert warning.check == "unmirrored-image"
    assert "from docker.io to ghcr.io" in warning.message


@pytest.mark.parametrize("file", FORMS)
def test_keep_local_reports_that_mirror_if_the_new_tag_is_applied(file: str) -> None:
    sides = ("docker.io", "v1"), ("ghcr.io", "v2"), ("hub.corp", "v1")
    result = merge(*({file: FORMS[file] % side} for side in sides), Policy(rules=(KEEP_LOCAL,)))
    has_own_tag_field = file == "values.yaml"
    assert bool(result.changes) == bool(result.warnings) == has_own_tag_field


@pytest.mark.parametrize(("other_mirror", "count"), [("hub.corp", 0), ("hub.corp/github", 1)])
def test_a_mirror_that_already_serves_the_new_registry_is_not(
    other_mirror: str, count: int
) -> None:
    original = uses("web", "a=acme/web:v1", "b=ghcr.io/acme/db:v1")
    upstream = uses("web", "a=ghcr.io/acme/web:v2", "b=ghcr.io/acme/db:v1")
    local = uses("web", "a=hub.corp/acme/web:v1", f"b={other_mirror}/acme/db:v1")
    assert len(merge(original, upstream, local).warnings) == count
