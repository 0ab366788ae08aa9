"""An option that answers collisions leaves alone what the user has typed since the update."""

from pathlib import Path

import pytest

from tests.support.forks import config_map


@pytest.mark.parametrize("side", ["local", "upstream"])
@pytest.mark.parametrize("typed", [{"url": "typed"}, {}], ids=["third-value", "deleted"])
def test_a_collision_that_was_edited_by_hand_is_kept_and_named(fork, side, typed):
    fork.release({"a.yaml": config_map(url="old", level="old")}, "v1.0.0")
    fork.release({"a.yaml": config_map(url="upstream", level="upstream")}, "v1.0.1")
    fork.get("v1.0.0", {"a.yaml": config_map(url="local", level="local")})
    fork.ok("update", "p@v1.0.1")
    Path("p/a.yaml").write_text(config_map(**typed, level="upstream"))
    done = fork.run("choose", "p", f"--on-conflict={side}")
    assert fork.read("a.yaml") == config_map(**typed, level=side)
    assert "kept your later edit of 1 collision in a.yaml" in done.out + done.err
