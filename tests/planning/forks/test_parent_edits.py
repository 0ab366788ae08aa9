"""Helm judges the pins and locks that follow a subchart."""

import random
import subprocess

import pytest
import yaml

from pkgupdate.planning.forks.parent_edits import raised_pins, renewed_lock
from pkgupdate.planning.forks.parent_notes import ChangedChart
from tests.support.conda_programs import program
from tests.support.parent_charts import listing_with, lock_for
from tests.support.seeds import seeds

RELAY = ChangedChart("mail/vendor/relay", "1.4.0", "1.5.0")


@pytest.mark.parametrize(
    ("cache", "relay", "raised"),
    [
        pytest.param("1.4.0", "1.4.0", "1.5.0", id="a pin"),
        pytest.param("1.4.0", '"1.4.0"', '"1.5.0"', id="quotes stay"),
        pytest.param("1.4.0", "v1.4.0", "v1.5.0", id="a prefix stays"),
        pytest.param("1.4.0", "^1.4.0", "^1.4.0", id="a range that fits"),
        pytest.param("1.4.0", "~1.4.0", None, id="a range that no longer fits"),
        pytest.param("1.4.0", "1.3.0", None, id="a pin of a different version"),
        pytest.param("&both 1.4.0", "*both", None, id="an alias"),
    ],
)
def test_only_a_pin_of_the_old_version_rises(cache, relay, raised):
    expected = raised and listing_with(cache, raised).encode()
    assert raised_pins(listing_with(cache, relay).encode(), [1], RELAY) == expected


def test_a_value_that_others_share_stays():
    assert raised_pins(listing_with("&both 1.4.0", "*both").encode(), [0], RELAY) is None


def test_a_lock_for_other_dependencies_gets_no_new_digest():
    before, after = listing_with().encode(), listing_with(relay="1.5.0").encode()
    stale = lock_for(listing_with(cache="1.x")).encode()
    assert renewed_lock(stale, before, after, [1], RELAY) is None


def generated_entries(rng, source):
    entries = [{"name": "cache", "version": "1.x", "repository": "file://../cache"}]
    for alias in ("first", "second")[: rng.randint(1, 2)]:
        version = rng.choice(["1.4.0", "=1.4.0", "v1.4.0", "^1.4.0", ">=1.0.0 <2.0.0"])
        extras = {"condition": "on", "tags": ["a&b"], "import-values": ["data"]}
        chosen = dict(rng.sample(sorted(extras.items()), rng.randint(0, 3)))
        entries.append({"name": "relay", "version": version, "alias": alias, **source, **chosen})
    rng.shuffle(entries)
    return entries


@pytest.mark.integration
@pytest.mark.parametrize("seed", seeds(40, default=6))
def test_the_renewed_lock_is_the_one_that_helm_writes(tmp_path, processes, seed):
    rng = random.Random(seed)
    folder, source = [("relay", {"repository": "file://../relay"}), ("mail/charts/relay", {})][
        seed % 2
    ]
    entries = generated_entries(rng, source)

    def write_chart(folder, version, **fields):
        chart = {"apiVersion": "v2", "name": folder.rpartition("/")[2], "version": version}
        text = yaml.safe_dump(chart | fields, default_flow_style=rng.choice([False, None]))
        (tmp_path / folder).mkdir(parents=True, exist_ok=True)
        (tmp_path / folder / "Chart.yaml").write_text(text, newline=rng.choice(["\n", "\r\n"]))

    def lock_of_helm():
        command = [program("helm"), "dependency", "update", "--skip-refresh", tmp_path / "mail"]
        subprocess.run(command, check=True, capture_output=True)
        return (tmp_path / "mail/Chart.lock").read_bytes()

    write_chart("cache", "1.0.0")
    write_chart(folder, RELAY.old)
    write_chart("mail", "0.1.0", dependencies=entries)
    old_lock, listing = lock_of_helm(), tmp_path / "mail/Chart.yaml"
    positions = [number for number, entry in enumerate(entries) if entry["name"] == "relay"]

    before = listing.read_bytes()
    after = raised_pins(before, positions, RELAY)
    ours = yaml.safe_load(renewed_lock(old_lock, before, after, positions, RELAY))

    listing.write_bytes(after)
    write_chart(folder, RELAY.new)
    generated = yaml.safe_load(old_lock)["generated"]
    assert ours == yaml.safe_load(lock_of_helm()) | {"generated": generated}
