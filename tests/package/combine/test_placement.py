"""Which file a resource ends up in, if both sides moved it or renamed its file."""

import pytest

from tests.package.support import collisions, merge, resource, texts


def package(layout, edited=""):
    """layout: the names of the resources in each file."""
    return {
        f"{file}.yaml": "---\n".join(
            resource(name, f"data:\n  {name}: {'edited' if name == edited else 'x'}\n")
            for name in names
        )
        for file, names in layout.items()
    }


@pytest.mark.parametrize(
    ("upstream", "local", "file", "collides"),
    [
        pytest.param({"all": "ab", "up": "c"}, {"all": "abc"}, "up", False, id="upstream moves"),
        pytest.param({"new": "abc"}, {"all": "ab", "own": "c"}, "own", False, id="local moves"),
        pytest.param({"all": "ab", "up": "c"}, {"ours": "abc"}, "up", False, id="local renames"),
        pytest.param({"all": "ab", "up": "c"}, {"all": "ab", "own": "c"}, "own", True, id="both"),
    ],
)
def test_renaming_a_file_does_not_oppose_a_move_out_of_it(upstream, local, file, collides):
    own = package(local, edited="c")
    result = merge(package({"all": "abc"}), package(upstream), own)
    holders = [path for path, text in texts(own, result).items() if "c: edited" in text]
    assert (holders, bool(collisions(result))) == ([f"{file}.yaml"], collides)
