"""Pages of commits and comparisons on known hosts."""

import pytest

from pkgupdate.report.markdown import commit_url, comparison_url

COMMITS = [
    ("https://github.com/org/repo", "https://github.com/org/repo/commit/abc"),
    ("https://github.com/org/repo.git", "https://github.com/org/repo/commit/abc"),
    ("git@github.com:org/repo.git", "https://github.com/org/repo/commit/abc"),
    ("ssh://git@github.com:22/org/repo", "https://github.com/org/repo/commit/abc"),
    ("https://u:pearl@github.com/org/repo", "https://github.com/org/repo/commit/abc"),
    ("https://gitlab.com/a/b/repo", "https://gitlab.com/a/b/repo/-/commit/abc"),
    ("https://gitlab.example.com/a/repo", "https://gitlab.example.com/a/repo/-/commit/abc"),
    ("https://bitbucket.org/a/repo", "https://bitbucket.org/a/repo/commits/abc"),
    ("https://codeberg.org/a/repo", "https://codeberg.org/a/repo/commit/abc"),
    ("https://gitea.example.com/a/repo", "https://gitea.example.com/a/repo/commit/abc"),
    ("https://gitlab.example.com:8443/a/r", "https://gitlab.example.com:8443/a/r/-/commit/abc"),
    ("https://gitlab.example.com:443/a/r", "https://gitlab.example.com/a/r/-/commit/abc"),
    ("http://u:pearl@gitea.example.com:3000/a/r", "http://gitea.example.com:3000/a/r/commit/abc"),
    ("ssh://git@gitea.example.com:2222/a/r", "https://gitea.example.com/a/r/commit/abc"),
    ("git://gitea.example.com:9419/a/r", "https://gitea.example.com/a/r/commit/abc"),
    ("http://github.com/org/repo", "https://github.com/org/repo/commit/abc"),
    ("https://git.example.com/a/repo", ""),
    ("https://github.com/org", ""),
    ("https://github.com/org/re)po", ""),
    ("file:///srv/github.com/org/repo", ""),
    ("/srv/repo", ""),
    ("ext::sh -c x", ""),
]


@pytest.mark.parametrize(("repo", "page"), COMMITS)
def test_commit_url_is_built_for_known_hosts(repo: str, page: str) -> None:
    assert commit_url(repo, "abc") == page


@pytest.mark.parametrize(
    ("repo", "page"),
    [
        ("https://github.com/o/r", "https://github.com/o/r/compare/a...b"),
        ("https://gitlab.com/o/r", "https://gitlab.com/o/r/-/compare/a...b"),
        ("https://bitbucket.org/o/r", "https://bitbucket.org/o/r/branches/compare/b..a"),
        ("https://codeberg.org/o/r", "https://codeberg.org/o/r/compare/a...b"),
        ("/srv/r", ""),
    ],
)
def test_comparison_url_is_built_for_known_hosts(repo: str, page: str) -> None:
    assert comparison_url(repo, "a", "b") == page
