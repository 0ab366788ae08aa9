"""However a report writes a private text, a reader of the rendered page sees no word of it."""

import html
import re
import string

import pytest
from hypothesis import given
from hypothesis import strategies as st
from markdown_it import MarkdownIt

from pkgupdate.report.display import excerpt_at_position, one_line
from pkgupdate.report.markup import escape, escape_html, escape_name, inline_code
from pkgupdate.secrets.listed_texts import hide_texts

WORDS = ("Kettle", "zq81x", "Müsli", "4711")
SEPARATORS = (*string.punctuation, " ", "\t", "\\\\", "://", ".www.", "-GH-", "&amp;", "&#64;")
SECRETS = st.builds(
    lambda words, separators: "".join(map("".join, zip(words, [*separators, ""], strict=False))),
    st.permutations(WORDS),
    st.lists(st.sampled_from(SEPARATORS), min_size=1, max_size=3),
)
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
    "without its middle": lambda secret: one_line(secret, 16),
    "without its start": lambda secret: excerpt_at_position(secret, len(secret), 14),
    "without its end": lambda secret: excerpt_at_position(secret, 0, 14),
}


def as_read(markdown):
    without_tags = re.sub("<[^>]*>", "", MarkdownIt().render(markdown))
    return html.unescape(without_tags).replace("\u200b", "").strip()


@pytest.mark.parametrize("markup", MARKUPS)
@given(secret=SECRETS, form=st.sampled_from([*VALUES]))
def test_no_word_is_shown(markup, secret, form):
    page = f"adds {MARKUPS[markup](VALUES[form](secret))} to web"
    shown = as_read(hide_texts(page, [secret]))
    assert [word for word in WORDS if word in shown] == []
    assert shown.startswith("adds ") and shown.endswith(" to web")


@pytest.mark.parametrize("markup", MARKUPS)
@given(text=SECRETS, form=st.sampled_from([*VALUES]))
def test_other_text_stays(markup, text, form):
    page = MARKUPS[markup](VALUES[form](text))
    assert hide_texts(page, ["Blue@Teapot/9"]) == page


def test_a_cut_does_not_hide_the_end_of_a_longer_word():
    assert hide_texts("teakettle… and 2 more", ["kettle and pot"]) == "teakettle… and 2 more"
