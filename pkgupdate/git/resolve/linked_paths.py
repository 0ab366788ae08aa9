"""Group the files that exchanged resources. Replacing only a part of a group could lose one."""

from collections.abc import Sequence, Set


def with_linked(paths: Set[str], links: Sequence[Set[str]]) -> set[str]:
    """Add every path that a chain of links connects with these.

    >>> sorted(with_linked({"a"}, [{"b", "c"}, {"a", "b"}, {"d", "e"}]))
    ['a', 'b', 'c']
    """
    linked = set(paths)
    while True:
        reached = linked.union(*(link for link in links if link & linked))
        if reached == linked:
            return linked
        linked = reached
