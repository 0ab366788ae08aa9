"""A temporary work tree has the rules as they will be."""

from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.planning.rule_files import work_tree_with_rules
from tests.support.upstream_repo import write_files


def test_planned_rules_replace_those_on_disk(tmp_path):
    write_files(tmp_path, {".gitignore": "kept", "app/.gitignore": "deleted", "app/a.yaml": "a"})
    planned = {
        tmp_path / "app/.gitignore": None,
        tmp_path / "app/.gitattributes": FileState.whole(FileKind.FILE, b"added"),
    }
    with work_tree_with_rules(tmp_path, [tmp_path / "app/a.yaml"], planned) as folder:
        files = (file for file in folder.rglob("*") if file.is_file())
        assert {file.relative_to(folder).as_posix(): file.read_text() for file in files} == {
            ".gitattributes": "",
            ".gitignore": "kept",
            "app/.gitattributes": "added",
            "app/.gitignore": "",
        }
