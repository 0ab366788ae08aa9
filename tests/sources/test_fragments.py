"""A secret is found and replaced in every way that a file can spell it, and nothing else is."""

import pytest
import yaml

from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.sources.fragments import find_fragments, replace_fragments
from pkgupdate.sources.known_text import KnownText
from pkgupdate.sources.private_text import stand_in

SECRET = "Blue-Kettle-47"
SPELLINGS = {
    "plain": f"a: {SECRET}\n",
    "single-quoted": f"a: '{SECRET}'\n",
    "escapes": f'a: "\\u00e9\\n{SECRET}\\t"\n',
    "anchor-and-tag": f"a: &x !!str {SECRET}\nb: *x\n",
    "flow": f"a: [1, {{b: {SECRET}}}]\n",
    "literal": f"a: |+\n  one\n  key = {SECRET}\n\nb: 1\n",
    "folded": f"a: >2-\n  one\n  {SECRET}\n",
    "comment": f"a: b # was {SECRET}\n",
    "comment-after-header": f"a: | # was {SECRET}\n  one # two\n",
    "second-document": f"a: b\n---\n# {SECRET}\nc: d\n",
    "no-final-newline": f"a: {SECRET}",
}
SAVED_AS = {
    "utf-8": str.encode,
    "bom": lambda text: text.encode("utf-8-sig"),
    "crlf": lambda text: text.replace("\n", "\r\n").encode(),
    "utf-16": lambda text: text.encode("utf-16"),
}


def file(content):
    return FileState.whole(FileKind.FILE, content)


def without_secret(name, state):
    return replace_fragments(
        name, state, lambda f: stand_in(f.text) if SECRET in f.text else f.text
    )


@pytest.mark.integration
@pytest.mark.parametrize("saved_as", SAVED_AS)
@pytest.mark.parametrize("spelling", SPELLINGS)
def test_a_stand_in_changes_only_the_secret(spelling, saved_as):
    state = file(SAVED_AS[saved_as](SPELLINGS[spelling]))
    assert replace_fragments("a.yaml", state, lambda fragment: fragment.text) == state
    replaced = without_secret("a.yaml", state)
    assert "Kettle" not in KnownText.of_files([replaced]).words
    assert len(replaced.content) == len(state.content)
    old, new = (list(yaml.safe_load_all(each.content)) for each in (state, replaced))
    assert [list(document) for document in old] == [list(document) for document in new]


@pytest.mark.parametrize(
    ("name", "content"),
    [
        pytest.param("a.env", f"A=1\nB={SECRET}\n".encode(), id="env"),
        pytest.param("a.yaml", f"a: {{{{ if }}}}: [{SECRET}\n".encode(), id="invalid-yaml"),
    ],
)
def test_each_line_of_another_text_is_a_fragment(name, content):
    assert b"Kettle" not in without_secret(name, file(content)).content


def test_a_binary_file_is_one_secret_fragment():
    state = file(b"\0\xff" + SECRET.encode())
    (fragment,) = find_fragments("keys.p12", state)
    assert fragment.is_credential and fragment.text in KnownText.of_files([state])
    assert replace_fragments("keys.p12", state, lambda f: f.text) == state
    assert b"Kettle" not in replace_fragments("keys.p12", state, lambda f: stand_in(f.text)).content


def test_known_lines_have_no_fragments():
    state = file(f"a: public\nb:\n  c: {SECRET}\n".encode())
    fragments = find_fragments("a.yaml", state, {"a: public", "b:"})
    assert [(fragment.text, fragment.steps) for fragment in fragments] == [(SECRET, ("b", "c"))]


@pytest.mark.parametrize("value", ["!!@@##", "пароль", "1111", "x", "{{ .Release.Name }}"])
def test_a_stand_in_always_differs(value):
    assert stand_in(value) != value
