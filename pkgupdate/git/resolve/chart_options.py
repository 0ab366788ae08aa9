"""Merge the options with which two branches rendered a chart.

>>> base = {"namespace": "default", "valuesFiles": ["a.yaml"]}
>>> loser = {"namespace": "shop", "valuesFiles": ["a.yaml", "b.yaml"]}
>>> winner = {"namespace": "default", "valuesFiles": ["a.yaml", "c.yaml"]}
>>> BranchOptions(base, loser, winner).merged
{'namespace': 'shop', 'valuesFiles': ['a.yaml', 'c.yaml', 'b.yaml']}
"""

from typing import Any, NamedTuple

from pkgupdate.kptfile.kptfile import Kptfile
from pkgupdate.sources.helm import LIST_OPTIONS, options_without_version

type Options = dict[str, Any]


def render_options(kptfile: Kptfile) -> Options:
    """Return the options that a Kptfile records, without the version of Helm."""
    return options_without_version(kptfile.tracking.get("helm", ""))


class BranchOptions(NamedTuple):
    """The options at the merge base, on the branch whose lock lost, and on the other one."""

    base: Options
    loser: Options
    winner: Options

    @property
    def merged(self) -> Options:
        """The options with the changes of both branches."""
        merged = {}
        for key in self.winner | self.loser:
            value = self._merged_value(key)
            is_on_both_branches = key in self.winner and key in self.loser
            if value or is_on_both_branches:
                merged[key] = value
        return merged

    @property
    def collide(self) -> bool:
        """Whether both branches changed a single value, such as the namespace, differently."""
        keys = (self.base | self.loser | self.winner).keys() - LIST_OPTIONS
        return any(map(self.is_changed_differently, keys))

    def is_changed_differently(self, key: str) -> bool:
        """Return whether each branch gave an option its own new value."""
        base, loser, winner = (options.get(key) for options in self)
        both_changed = base not in (loser, winner)
        return both_changed and loser != winner

    def _merged_value(self, key: str) -> object:
        if self.winner.get(key) == self.base.get(key):
            return self.loser.get(key)
        if key not in LIST_OPTIONS:
            return self.winner.get(key)
        base, loser, winner = (options.get(key) or [] for options in self)
        kept = [item for item in winner if item in loser or item not in base]
        added = [item for item in loser if item not in base and item not in winner]
        return kept + added
