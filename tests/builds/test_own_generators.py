"""The team's generators and patches are compared with upstream's ConfigMap, wherever they are."""

import pytest

from tests.support.forks import config_map

OTHER = config_map("other", a="b")
OLD = {
    "kustomization.yaml": "resources: [other.yaml, settings.yaml]\n",
    "other.yaml": OTHER,
    "settings.yaml": config_map("settings", MODE="fast", API="v1"),
}
NEW = {"settings.yaml": config_map("settings", MODE="fast", API="v2")}
GENERATOR = "configMapGenerator:\n- name: settings\n  literals: [MODE=slow, API=v1]\n"
PATCH = "resources: [../base]\npatches:\n- path: patch.yaml\n"
COPIES = {
    "it replaces a deleted file": {
        "base/kustomization.yaml": f"resources: [other.yaml]\n{GENERATOR}",
        "base/settings.yaml": None,
    },
    "an overlay leaves the file out": {
        "prod/kustomization.yaml": f"resources: [../base/other.yaml]\n{GENERATOR}"
    },
    "a written one takes its place": {
        "prod/kustomization.yaml": "resources: [../base/other.yaml, own.yaml]\n",
        "prod/own.yaml": config_map("settings", MODE="slow", API="v1"),
    },
    "a written one replaces a deleted file": {
        "base/kustomization.yaml": "resources: [other.yaml]\n",
        "base/settings.yaml": None,
        "prod/kustomization.yaml": "resources: [../base, own.yaml]\n",
        "prod/own.yaml": config_map("settings", MODE="slow", API="v1"),
    },
    "it merges": {
        "prod/kustomization.yaml": f"resources: [../base]\n{GENERATOR}  behavior: merge\n"
    },
    "a patch": {
        "prod/kustomization.yaml": PATCH,
        "prod/patch.yaml": config_map("settings", MODE="slow", API="v1"),
    },
}


@pytest.mark.parametrize("local", COPIES.values(), ids=COPIES)
def test_a_copy_gets_one_warning_that_quotes_the_change(site, local):
    site.prepare(OLD, NEW, local)
    ((_, _, path, message),) = [w for w in site.warnings() if w[0] == "stale-override"]
    assert path == "data.API"
    assert message.endswith("lacks upstream's `v2`")


def test_upstreams_generator_with_a_file_of_the_team(site):
    generator = "configMapGenerator:\n- name: settings\n  files: [%s]\n"
    old = {"kustomization.yaml": generator % "app.ini", "app.ini": "a = 1\nb = 2\n"}
    own = {
        "base/kustomization.yaml": generator % "app.ini=own.ini",
        "base/own.ini": "a = 9\nb = 2\n",
    }
    site.prepare(old, {"app.ini": "a = 1\nb = 2\nc = 3\n"}, own)
    assert [warning[3].rpartition(" lacks ")[2] for warning in site.warnings()] == [
        "upstream's `c = 3`"
    ]


INSTALL = "resources: [%s]\nconfigMapGenerator:\n- name: settings\n  files: [app.ini]\n"
INSTALLS = {
    "parts/kustomization.yaml": "resources: [other.yaml]\n",
    "parts/other.yaml": OTHER,
    "large/kustomization.yaml": INSTALL % "../parts",
    "large/app.ini": "a = 1\nb = 2\nsize = large\n",
    "small/kustomization.yaml": INSTALL % "../parts",
    "small/app.ini": "a = 1\nb = 2\nsize = small\n",
}


@pytest.mark.parametrize(
    ("changed", "expected"), [("small", ["upstream's `c = 3`"]), ("large", [])]
)
def test_a_copy_of_one_of_upstreams_installations(site, changed, expected):
    own = {
        "prod/kustomization.yaml": INSTALL % "../base/parts",
        "prod/app.ini": "a = 9\nb = 2\nsize = small\n",
    }
    path = f"{changed}/app.ini"
    site.prepare(INSTALLS, {path: f"{INSTALLS[path]}c = 3\n"}, own)
    assert [warning[3].rpartition(" lacks ")[2] for warning in site.warnings()] == expected


def test_a_second_instance_beside_upstreams_generator_takes_no_place(site):
    old = {"kustomization.yaml": INSTALL % "", "app.ini": "a = 1\nb = 2\n"}
    own = {f"second/{path}": text for path, text in old.items()}
    own["second/kustomization.yaml"] += "namespace: second\n"
    own["prod/kustomization.yaml"] = "resources: [../base, ../second]\n"
    site.prepare(old, {"app.ini": "a = 1\nb = 2\nc = 3\n"}, own)
    assert site.warnings() == []
