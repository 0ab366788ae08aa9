"""Which files the searches read."""

from tests.support.team_files import team_files


def test_policies_and_other_formats_are_not_searched():
    names = ["a.yaml", "b.yml", "c/Kustomization", "README.md", "pkgupdate.yaml"]
    files = team_files(dict.fromkeys(names, "a: 1\n"))
    assert [path for path, _ in files.yaml_texts()] == names[:3]


def test_upstreams_examples_are_not_the_teams_documents():
    files = team_files({"vendor/web/own.yaml": "a: 1\n"}, {"example.yaml": "a: 2\n"})
    assert list(files.documents_with("a:")) == [("vendor/web/own.yaml", {"a": "1"})]
