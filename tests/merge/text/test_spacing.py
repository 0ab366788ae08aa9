"""In a config text, a change of only the spaces between words yields to an edit of that line."""

import random
from textwrap import indent

import pytest
import yaml

from pkgupdate import merge_package
from pkgupdate.merge.decisions import Kind
from tests.support.seeds import seeds

HEAD = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\ndata:\n"


def merge(name, original, upstream, local, *, embedded):
    """Return the merged text, or None if it collides."""
    file, texts = name, [original, upstream, local]
    if embedded:
        file, texts = "a.yaml", [f"{HEAD}  {name}: |2\n{indent(text, '    ')}" for text in texts]
    merged = merge_package(*({file: text.encode()} for text in texts))
    if any(decision.kind is Kind.COLLISION for decision in merged.decisions):
        return None
    text = merged.changes[0].after.content.decode() if merged.changes else texts[2]
    return yaml.safe_load(text)["data"][name] if embedded else text


def both_ways(name, frame, original, respaced, edited, embedded):
    old, one, other = (frame.replace("LINE", line) for line in (original, respaced, edited))
    return [merge(name, old, *sides, embedded=embedded) for sides in ((one, other), (other, one))]


NGINX = "server {\n  root /srv;\nLINE}\n"
INI = "[main]\nlevel = 1\nLINE"
YIELDS = {
    "an edit": ("nginx.conf", NGINX, "  listen 80;\n", "  listen    80;\n", "  listen 81;\n"),
    "a deletion": ("nginx.conf", NGINX, "  listen 80;\n", "  listen    80;\n", ""),
    "tabs": ("nginx.conf", NGINX, "  listen 80;\n", "  listen\t80;\n", "  listen 81;\n"),
    "beside quotes": ("a.conf", NGINX, '  set $a "b";\n', '  set  $a  "b";\n', '  set $a "c";\n'),
    "known by its content": ("site", NGINX, "  listen 80;\n", "  listen  80;\n", "  listen 81;\n"),
    "a merge by key": ("app.ini", INI, "hosts = a b\n", "hosts = a   b\n", "hosts = a c\n"),
}
COLLIDES = {
    "indentation": ("nginx.conf", NGINX, "  listen 80;\n", "    listen 80;\n", "  listen 81;\n"),
    "quotes": ("a.conf", NGINX, '  set $a "b c";\n', '  set $a "b  c";\n', '  set $d "b c";\n'),
    "quotes by key": ("a.toml", INI, 'text = "a b"\n', 'text = "a  b"\n', 'text = "a c"\n'),
    "a long string": ("a.conf", "set $a 'one\nLINEthree';\n", "a b\n", "a  b\n", "a c\n"),
    "a split word": ("nginx.conf", NGINX, "  listen 80;\n", "  listen 8 0;\n", "  listen 81;\n"),
    "a script": ("start.sh", "set -e\nLINEexit\n", "serve 80\n", "serve  80\n", "serve 81\n"),
    "a shebang": ("a.conf", "#!/bin/sh\nLINEexit\n", "serve 80\n", "serve  80\n", "serve 81\n"),
    "a template's name": ("a.conf.j2", NGINX, "  listen 80;\n", "  listen  80;\n", "  listen 1;\n"),
    "a template": ("a.conf", "{{ .Head }}\n" + NGINX, "listen 1;\n", "listen  1;\n", "listen 2;\n"),
    "YAML": ("a.yaml", "one: 1\nLINE", "two: a b\n", "two: a  b\n", "two: a c\n"),
    "YAML as a config": ("a.conf", "one: 1\nLINE", "two: a b\n", "two: a  b\n", "two: a c\n"),
}


@pytest.mark.integration
@pytest.mark.parametrize("embedded", [False, True])
@pytest.mark.parametrize("case", YIELDS.values(), ids=YIELDS)
def test_respacing_yields(case, embedded):
    _, frame, _, _, edited = case
    assert both_ways(*case, embedded) == [frame.replace("LINE", edited)] * 2


@pytest.mark.integration
@pytest.mark.parametrize("embedded", [False, True])
@pytest.mark.parametrize("case", COLLIDES.values(), ids=COLLIDES)
def test_spaces_that_may_matter_collide(case, embedded):
    assert both_ways(*case, embedded) == [None, None]


@pytest.mark.integration
@pytest.mark.parametrize("seed", seeds(300, default=30))
def test_realigned_columns_keep_every_edit(seed):
    chance = random.Random(seed)
    original = dict.fromkeys(["Name", "Host", "Port", "Match", "Retry_Limit", "Format"], "old")
    first, second, third = chance.sample(sorted(original), 3)
    theirs, ours = {first: "theirs"}, {second: "ours", third: "ours"}

    def text(options, width):
        return "[OUTPUT]\n" + "".join(f"    {k:{width}} {v}\n" for k, v in options.items())

    widths = chance.choice([(16, 12), (12, 16), (16, 20)])
    sides = text(original | theirs, widths[0]), text(original | ours, widths[1])
    merged = merge("fluent-bit.conf", text(original, 12), *sides, embedded=seed % 2)
    assert merged.split() == text(original | theirs | ours, 12).split()


@pytest.mark.integration
@pytest.mark.parametrize("embedded", [False, True])
@pytest.mark.parametrize("place", range(3))
@pytest.mark.parametrize("edited", range(2))
def test_realigning_for_a_new_option_keeps_the_edit_and_the_option(edited, place, embedded):
    original = ["listen 80;\n", "root /a;\n"]
    realigned = ["listen    80;\n", "root      /a;\n"]
    ours, expected = original.copy(), realigned.copy()
    ours[edited] = expected[edited] = ["listen 81;\n", "root /b;\n"][edited]
    for lines in (realigned, expected):
        lines.insert(place, "autoindex on;\n")
    *sides, result = map("".join, (original, realigned, ours, expected))
    assert both_ways("a.conf", "LINE", *sides, embedded) == [result] * 2


@pytest.mark.integration
@pytest.mark.parametrize("embedded", [False, True])
@pytest.mark.parametrize("case", COLLIDES.values(), ids=COLLIDES)
def test_spaces_that_may_matter_collide_beside_a_new_line(case, embedded):
    name, frame, original, respaced, edited = case
    added = "three = 3\n" if " = " in original else "three: 3\n"
    assert both_ways(name, frame, original, respaced + added, edited, embedded) == [None, None]
