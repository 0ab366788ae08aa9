"""`moved-value` reports a lost change, and nothing else. See also `test_table_of_moves.py`."""

import base64
import json
from itertools import permutations
from random import Random

import pytest

from pkgupdate import merge_package, merge_yaml
from pkgupdate.merge.policy import Policy, Target, WarningRule
from tests.support.seeds import seeds


def config(name, data, kind="ConfigMap"):
    return f"---\napiVersion: v1\nkind: {kind}\nmetadata:\n  name: {name}\ndata: {{{data}}}\n"


def pod(containers, more=""):
    spec = f"spec: {{containers: [{containers}], {more}}}\n"
    return f"apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\n{spec}"


def moves(*versions, **options):
    """A version is the text of one file, or the texts by path."""
    packages = [v if isinstance(v, dict) else {"app.yaml": v} for v in versions]
    encoded = ({path: text.encode() for path, text in files.items()} for files in packages)
    merged = merge_package(*encoded, **options)
    return [warning for warning in merged.warnings if warning.check == "moved-value"]


WEB = "{name: web, image: 'web:1.0'}"
LOST = {
    "moved and raised in one release": (
        pod(WEB + ", {name: stats, image: 'stats:2.0'}"),
        pod(WEB, "initContainers: [{name: stats, image: 'stats:2.1'}]"),
        pod(WEB),
    ),
    "into a patch of the same resource": (
        config("web", "a: b, chart: 1.2.3"),
        config("web", "a: b, chart: 1.2.4"),
        {"app.yaml": config("web", "a: b"), "patch.yaml": config("web", "chart: 1.2.3")},
    ),
    "from a file that local deleted": (
        config("web", "level: verbose"),
        config("web", "level: quiet"),
        {"values.yaml": "log: verbose\n"},
    ),
    "a version out of a name": (
        "ref: {name: refs/tags/v1.4.0}\n",
        "ref: {name: refs/tags/v1.5.0}\n",
        "ref: {tag: v1.4.0}\n",
    ),
    "a version into a name": (
        "ref: {tag: v1.4.0}\n",
        "ref: {tag: v1.5.0}\n",
        "ref: {name: refs/tags/v1.4.0}\n",
    ),
    "a boolean that keeps its name": ("a: 1\ntls: true\n", "a: 1\nweb: {TLS: true}\n", "a: 1\n"),
    "from a flag, whose place a different flag takes": (
        pod("{name: web, args: [--level=verbose, --port=80]}"),
        pod("{name: web, args: [--port=80, --config=/etc/web]}") + config("web", "log: verbose"),
        pod("{name: web, args: [--port=80]}"),
    ),
    "from an embedded file that gains a different setting": (
        config("web", r'app.ini: "level=verbose\na=1\nb=2\n"'),
        config("web", r'app.ini: "a=1\nb=2\nzone=east\n", LEVEL: verbose'),
        config("web", r'app.ini: "a=1\nb=2\n"'),
    ),
    "beside a collision in another container": (
        pod(WEB + ", {name: stats, image: 'stats:2.0'}"),
        pod(WEB.replace("1.0", "1.1"), "initContainers: [{name: stats, image: 'stats:2.0'}]"),
        pod(WEB.replace("1.0", "1.2")),
    ),
}
NOT_LOST = {
    "two images share a version": (
        "a: 1\nb: x:1.2.3\n",
        "a: 1\nb: x:1.2.4\n",
        "a: 1\nc: y:1.2.3\n",
    ),
    "a label has the version of a reused image": (
        "{version: 1.2.3, image: 'x:1.2.3'}",
        "{version: 1.2.4, image: 'x:1.2.3'}",
        "{image: 'x:1.2.3', init: 'x:1.2.3'}",
    ),
    "a resource's name has the version": (
        config("web", "a: b, chart: 1.2.3"),
        config("web", "a: b, chart: 1.2.4"),
        config("web", "a: b") + config("notes-1.2.3", "c: d", "Budget"),
    ),
    "a port is no version": ("a: 1\nb: db:5432\n", "a: 1\nc: cache:5432\n", "a: 1\n"),
    "a boolean under another name": ("a: 1\ntls: true\n", "a: 1\ndebug: true\n", "a: 1\n"),
    "another feature's switch": ("a: 1\nb: {enabled: true}", "a: 1\nc: {enabled: true}", "a: 1"),
    "both raised it": ("{a: 128Mi, b: 64Mi}", "{a: 256Mi, b: 128Mi}", "{a: 256Mi, b: 64Mi}"),
    "both raised a flag": (
        "{args: [--heap=128Mi], b: 64Mi}",
        "{args: [--heap=256Mi], b: 128Mi}",
        "{args: [--heap=256Mi], b: 64Mi}",
    ),
    "an own resource has a field that all have": (
        config("web", "release: 1.2.3") + config("db", "release: 1.2.3"),
        config("web", "release: 1.2.4") + config("db", "release: 1.2.4"),
        config("web", "release: 1.2.3") + config("own", "release: 1.2.3", "Budget"),
    ),
    "a collision inside a string reports it": tuple(
        config("web", data)
        for data in (r'a: "x=1\ny=small\n"', r'a: "x=1\ny=large\n"', r'a: "x=1\n", b: small')
    ),
    "both made the move": ("a: small\n", "b: small\nc: 1\n", "b: small\n"),
    "a copy is no move": ("a: small\n", "a: large\n", "a: small\nb: small\n"),
    "a collision reports it": ("a: small\n", "a: large\n", "b: small\n"),
    "a followed rename, and an own resource with the old value": (
        config("web", "size: small, zone: east, pool: blue"),
        config("web", "size: large, zone: east, pool: blue"),
        {
            "app.yaml": config("shop", "size: small, zone: east, pool: blue"),
            "own.yaml": config("own", "size: small"),
        },
    ),
}


@pytest.mark.integration
@pytest.mark.parametrize("case", LOST)
def test_a_lost_change_is_reported(case):
    assert len(moves(*LOST[case])) == 1


@pytest.mark.integration
@pytest.mark.parametrize("case", NOT_LOST)
def test_an_equal_value_alone_is_not_reported(case):
    assert moves(*NOT_LOST[case]) == []


@pytest.mark.parametrize(
    ("check", "then"), [("deleted-returns", "ignore"), ("moved-value", "fail")]
)
def test_a_more_specific_warning_replaces_it_only_if_that_is_as_strict(check, then):
    original = config("web", "level: verbose, zone: east, pool: blue")
    versions = original, original.replace("web", "web-settings"), config("own", "a: b", "Budget")
    rule = WarningRule(check, then, Target("ConfigMap/web-settings"))

    assert moves(*versions) == []
    assert len(moves(*versions, policy=Policy(warning_rules=(rule,)))) == 1


def test_the_warning_names_both_locations_of_an_encoded_value_but_not_the_value():
    secret = config("login", f"key: {base64.b64encode(b'blue-kettle').decode()}", "Secret")
    (warning,) = moves(config("web", "word: blue-kettle"), config("web", "word: red"), secret)
    assert warning.text == (
        "Secret/login data.key: it seems to have moved here from `data.word` of ConfigMap/web, "
        "but lacks upstream's edit or deletion"
    )


@pytest.mark.integration
@pytest.mark.parametrize("version", ["{}", "v{}", "{}-alpine", "{}.1", "v{}.1.0", "{}.1.0.2"])
@pytest.mark.parametrize(
    "field",
    [
        "image: 'db:@'",
        "sidecarImage: 'example.com/db:@@sha256:ab12'",
        "ref: 'example.com/db:@'",
        "flag: '--image=example.com/db:@'",
        "chartVersion: '@'",
        "url: 'https://example.com/@/install.yaml'",
        r'script: "set -e\nfetch example.com/@/tool\n"',
    ],
)
def test_a_raised_version_is_not_lost_when_it_is_split_from_its_field(field, version):
    """Whatever the merge takes for a version, and so does not collide on, must be noticed here."""
    old, new = version.format(15), version.format(16)
    original, upstream = (f"a: 1\n{field.replace('@', v, 1)}\n" for v in (old, new))
    for split in (f"tag: '{old}'", f"version: '{old.removesuffix('-alpine')}', variant: alpine"):
        merged = merge_yaml(original, upstream, f"a: 1\nown: {{{split}}}\n")
        collides = any(decision.kind == "collision" for decision in merged.decisions)
        assert collides or [warning.check for warning in merged.warnings] == ["moved-value"]


def claims(*names):
    return {f"{name}.yaml": config(name, "storage: 10Gi", "Claim") for name in names}


def delete_renamed_claim(*new_names):
    """Upstream renames two claims and joins their files, and local deleted the second."""
    upstream = "".join(claims(*new_names).values())
    return moves(claims("shop-db-pvc", "shop-cache-pvc"), upstream, claims("shop-db-pvc"))


@pytest.mark.parametrize("names", [*permutations(["db-disk", "cache-disk"])])
def test_the_words_of_its_name_show_where_a_value_went(names):
    assert [warning.resource for warning in delete_renamed_claim(*names)] == ["Claim/cache-disk"]


def test_no_new_location_is_named_if_several_are_equally_likely():
    (warning,) = delete_renamed_claim("shop-one", "shop-other-one")
    assert warning.text == (
        "Claim/shop-cache-pvc data.storage: its value seems to have moved without your edit or "
        "deletion, and several new fields have it"
    )


@pytest.mark.parametrize("keys", [*permutations(["LOG_LEVEL", "TRACE_LEVEL"])])
def test_the_words_of_its_setting_show_where_a_value_went(keys):
    upstream = config("web", ", ".join(f"{key}: verbose" for key in keys))
    (warning,) = moves(config("web", "logLevel: verbose"), upstream, config("web", ""))
    assert warning.path == ("data", "LOG_LEVEL")


@pytest.mark.integration
@pytest.mark.parametrize("mover", ["upstream", "local"])
@pytest.mark.parametrize("seed", seeds(200, default=15))
def test_a_deletion_is_reported_exactly_if_it_returns(seed, mover):
    """The values repeat, so that an equal value at a new location proves nothing."""
    random = Random(seed)
    original = {f"key{n}": random.choice(["small", "large", "500m", 8080]) for n in range(8)}
    moved, deleted = (set(random.sample(sorted(original), count)) for count in (3, 2))
    with_move = {key: value for key, value in original.items() if key not in moved}
    with_move["server"] = {key: original[key] for key in sorted(moved)}
    with_deletion = {key: value for key, value in original.items() if key not in deleted}
    sides = (with_move, with_deletion) if mover == "upstream" else (with_deletion, with_move)

    text = " ".join(warning.text for warning in moves(*map(json.dumps, (original, *sides))))

    assert {key for key in original if f"server.{key}" in text} == moved & deleted


@pytest.mark.parametrize(("command", "count"), [("[serve]", 1), ("[chown]", 2)])
def test_the_only_container_is_followed_if_it_keeps_its_image_and_command(command, count):
    original = pod("{name: site, image: 'box:1', command: [serve], args: [a]}")
    upstream = pod(f"{{name: web, image: 'box:2', command: {command}, args: [a], tty: true}}")
    merged = merge_yaml(original, upstream, original.replace("[a]", "[b]"))
    assert merged.text.count("image:") == count
    assert "args: [b]" in merged.text


def test_two_shells_with_different_scripts_are_different_containers():
    original = pod("{name: chown, image: box, command: [sh, -c], args: [chown 1 /data]}")
    upstream = pod("{name: wait, image: box, command: [sh, -c], args: [sleep 5]}")
    merged = merge_yaml(original, upstream, original.replace("box", "box, tty: true"))
    assert merged.text.count("image:") == 2
