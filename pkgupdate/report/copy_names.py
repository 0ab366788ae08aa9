"""Name the copies of an add-on by the parts of their paths that differ."""

from collections.abc import Iterable, Sequence

from pkgupdate.report.markup import inline_code
from pkgupdate.util.listing import abbreviate_names
from pkgupdate.util.prefixes import common_prefix_length


class CopyNames:
    """`eu` and `us` for `clusters/eu/gate` and `clusters/us/gate`. The results are Markdown."""

    def __init__(self, addresses: Sequence[str]) -> None:
        paths = [address.split("/") for address in addresses]
        shortest = min(map(len, paths))
        start = min(common_prefix_length(paths), shortest - 1)
        end = min(common_prefix_length(path[::-1] for path in paths), shortest - start - 1)
        self._names = {"/".join(path): "/".join(path[start : len(path) - end]) for path in paths}
        self._pattern = "/".join([*paths[0][:start], "*", *paths[0][len(paths[0]) - end :]])

    def of(self, addresses: Iterable[str], most: int = 3) -> str:
        """Name some of the copies, or the few exceptions."""
        named = set(addresses)
        own = [inline_code(name or ".") for path, name in self._names.items() if path in named]
        rest = [inline_code(name or ".") for path, name in self._names.items() if path not in named]
        if rest and len(rest) < most < len(own):
            return f"all except {' and '.join(rest)}"
        return abbreviate_names(own, most=most)

    def of_all(self, most: int) -> str:
        """Name all copies, and where they are."""
        place = "" if self._pattern == "*" else f" in {inline_code(self._pattern)}"
        return self.of(self._names, most) + place
