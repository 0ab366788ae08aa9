"""Upstream's notes as a block quote."""

import pytest
from hypothesis import given
from hypothesis import strategies as st
from markdown_it import MarkdownIt

from pkgupdate.report.quoted_notes import quote

PIECES = ["```", "~~~", "````yaml", "\n", "\n\n", "    ", "- ", "> ", "`", "**", "## ", "a", "\r"]
PIECES += ["\\", "\\`", "\\<", "\\#7"]
LIVE = ["<img src=x>", "[a](https://x.test)", "Closes #7", "<!-- state -->", "</details>", "/merge"]


@pytest.mark.parametrize(
    "text",
    ["```yaml\na:\n  b: 1\n```", "- x\n\n  ~~~\n  a:\n    b: 1\n  ~~~", "x\n\n    a:\n      b: 1"],
)
def test_code_keeps_its_indentation(text):
    assert "<code>a:\n  b: 1\n</code>" in MarkdownIt().render(quote(text))


@pytest.mark.integration
@given(st.lists(st.sampled_from(PIECES + LIVE), max_size=20).map("".join))
def test_no_text_leaves_the_quote_or_becomes_live(text):
    quoted = quote(text)
    html = MarkdownIt().render(f"{quoted}\n\nafter")
    assert html.count("</blockquote>") == 1 and html.endswith("</blockquote>\n<p>after</p>\n")
    assert not [live for live in ("<img", "<a ", "<!--", "</details") if live in html]
    assert "#7" not in quoted


def test_upstreams_own_escapes_are_not_shown():
    html = MarkdownIt().render(quote(r"Use \[or -a\] or \<b\>, but `a\.b`"))
    assert "Use [or -a] or &lt;b&gt;, but <code>a\\.b</code>" in html


@pytest.mark.parametrize(
    ("text", "html"),
    [
        ("## Breaking changes", "<p><strong>Breaking changes</strong></p>"),
        ("**Breaking changes**", "<p><strong>Breaking changes</strong></p>"),
        ("Breaking changes", "<p>Breaking changes</p>"),
    ],
)
def test_a_heading_becomes_a_bold_line(text, html):
    assert html in MarkdownIt().render(quote(text))
