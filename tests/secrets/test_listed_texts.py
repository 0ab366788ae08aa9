"""However a report writes a private text, a reader of the rendered page sees no word of it."""

import html
import re
import string

import pytest
import yaml
from hypothesis import given
from hypothesis import strategies as st
from markdown_it import MarkdownIt
from rich.text import Text

from pkgupdate.report.display import excerpt_at_position, one_line
from pkgupdate.report.fitting import Page
from pkgupdate.report.markup import escape, escape_html, escape_name, fold, inline_code
from pkgupdate.secrets.listed_texts import ListedTexts
from pkgupdate.secrets.printable import printable

WORDS = ("Kettle", "zq81x", "Müsli", "4711")
PUNCTUATION = (*string.punctuation, " ", "\t", "://", ".www.", "-GH-", "\\\\", "\\n")
ESCAPED = ("&amp;", "&#64;", "\\u0026", "<br>", "''", "\x01", "e\u0301")
"""These look like an escape, or a report writes them as one."""


def hide_texts(prose, texts):
    return ListedTexts(texts).hide(prose)


def secrets_with(separators):
    def join(words, between):
        return "".join(map("".join, zip(words, [*between, ""], strict=False)))

    between = st.lists(st.sampled_from(separators), min_size=1, max_size=3)
    return st.builds(join, st.permutations(WORDS), between)


SECRETS = secrets_with((*PUNCTUATION, *ESCAPED))
MARKUPS = {
    "text": escape,
    "name": escape_name,
    "code": inline_code,
    "summary": lambda text: f"<summary>{escape_html(text)}</summary>",
}
VALUES = {
    "as it is": lambda secret: secret,
    "quoted": lambda secret: one_line(secret, 200),
    "in a map": lambda secret: one_line({"name": secret}, 200),
}
SHORTENED = {
    "without its middle": lambda secret: one_line(secret, 16),
    "without its start": lambda secret: excerpt_at_position(secret, len(secret), 14),
    "without its end": lambda secret: excerpt_at_position(secret, 0, 14),
}


def as_read(markdown):
    without_tags = re.sub("<[^>]*>", "", MarkdownIt().render(markdown))
    return html.unescape(without_tags).replace("\u200b", "").strip()


def assert_hidden(secret, markdown):
    shown = as_read(hide_texts(f"adds {markdown} to web", [secret]))
    assert [word for word in WORDS if word in shown] == []
    assert shown.startswith("adds ") and shown.endswith(" to web")


@pytest.mark.integration
@pytest.mark.parametrize("markup", MARKUPS)
@given(secret=SECRETS, form=st.sampled_from([*VALUES]))
def test_no_word_is_shown(markup, secret, form):
    assert_hidden(secret, MARKUPS[markup](VALUES[form](secret)))


@pytest.mark.integration
@pytest.mark.parametrize("markup", MARKUPS)
@given(secret=secrets_with(PUNCTUATION), form=st.sampled_from([*SHORTENED]))
def test_no_word_of_a_shortened_text_is_shown(markup, secret, form):
    assert_hidden(secret, MARKUPS[markup](SHORTENED[form](secret)))


@pytest.mark.parametrize("escape_like", ["&amp;", "<br>"])
def test_a_cut_may_be_inside_what_looks_like_an_escape(escape_like):
    assert hide_texts(f"…{escape_like[2:]}zq81x", [f"Kettle{escape_like}zq81x"]) == "…(hidden)"


@pytest.mark.integration
@given(secret=SECRETS, width=st.integers(8, 40))
def test_no_line_of_a_wrapped_text_is_shown(secret, width):
    lines = Page(width).wrap(Text(f"adds {printable(secret)} to web"), indent=2)
    page = "\n".join(line.plain for line in lines)
    assert hide_texts(page, [secret]).split() == ["adds", "(hidden)", "to", "web"]


@pytest.mark.integration
@given(secret=SECRETS.filter(lambda secret: "\\n" not in secret), style=st.sampled_from("\"'"))
def test_a_text_is_hidden_however_its_file_spells_it(secret, style):
    quoted = yaml.safe_dump(secret, default_style=style, width=200).strip()
    spelled = quoted[1:-1].replace("&", "\\u0026") if quoted[0] == '"' else quoted[1:-1]
    assert hide_texts(f"adds {secret} to web", [spelled]) == "adds (hidden) to web"


def test_a_text_is_hidden_after_an_escaped_line_break_and_after_a_backslash():
    assert hide_texts(r"a\nnick1 and CORP\nick1", ["nick1"]) == r"a\n(hidden) and CORP\(hidden)"


def test_the_tags_of_a_report_stay():
    page = fold("summary", ["code"])
    hidden = hide_texts(page, ["summary", "details", "code"])
    assert hidden == fold("(hidden)", ["(hidden)"])


@pytest.mark.integration
@pytest.mark.parametrize("markup", MARKUPS)
@given(text=SECRETS, form=st.sampled_from([*VALUES, *SHORTENED]))
def test_other_text_stays(markup, text, form):
    page = MARKUPS[markup]((VALUES | SHORTENED)[form](text))
    assert hide_texts(page, ["Blue@Teapot/9"]) == page


def test_a_cut_does_not_hide_the_end_of_a_longer_word():
    assert hide_texts("teakettle… and 2 more", ["kettle and pot"]) == "teakettle… and 2 more"
