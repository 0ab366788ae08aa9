"""A generator's data comes from its literals, env files and files."""

from pkgupdate.package.model.generators import generated_data


def test_all_sources_are_read_from_the_kustomizations_folder():
    files = {"prod/a.env": "\ufeffB=2\n# C=3\n", "prod/conf/d.ini": "x = 1\n", "prod/e.txt": "e"}
    entry = {"literals": ['A="1=1"'], "envs": ["a.env"], "files": ["conf/d.ini", "E=e.txt"]}
    expected = {"A": "1=1", "B": "2", "d.ini": "x = 1", "E": "e"}
    assert generated_data(entry, "prod", files.__getitem__) == expected
