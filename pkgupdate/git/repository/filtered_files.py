"""Convert the files of a package between what a Git filter stores and what it checks out."""

from pkgupdate.errors import PackageError
from pkgupdate.git.repository.filters import as_checked_out, paths_with_filter
from pkgupdate.git.repository.process import Git
from pkgupdate.package.tree import FileState, MemoryTree, Overlay, Tree
from pkgupdate.secrets.printable import printable
from pkgupdate.util.package_site import PackageSite


class FilteredFiles:
    """A filter may encrypt the same text differently each time, so known forms are reused.

    git: runs at the top of the work tree.
    """

    def __init__(self, git: Git, site: PackageSite) -> None:
        self._git, self._site = git, site
        self._stored: dict[tuple[str, bytes], bytes] = {}

    def checked_out(self, package: Tree) -> Tree:
        """Return a package from Git's objects in plain text. Raises PackageError `unreadable`."""
        files = {}
        for name in self._filtered_names(package):
            entry, path = package.entries[name], self._site.path(name)
            # The result of an earlier step of the merge may be only in memory.
            oid = self._git.run_checked(
                "hash-object", "-w", "--stdin", stdin=package.read(name)
            ).text
            content = as_checked_out(self._git, path, oid)
            if content is None:
                raise PackageError("unreadable", f"the Git filter of {printable(path)} failed")
            self._stored.setdefault((name, content), package.read(name))
            files[name] = FileState.whole(entry.kind, content)
        return Overlay(package, MemoryTree(files)) if files else package

    def stored(self, package: Tree) -> Tree:
        """Return a package as `git add` would store it."""
        files = {}
        for name in self._filtered_names(package):
            content = package.read(name)
            if (name, content) not in self._stored:
                options = ("-w", f"--path={self._site.path(name)}", "--stdin")
                oid = self._git.run_checked("hash-object", *options, stdin=content).text
                self._stored[name, content] = self._git.read_blobs([oid])[oid]
            files[name] = FileState.whole(package.entries[name].kind, self._stored[name, content])
        return Overlay(package, MemoryTree(files)) if files else package

    def _filtered_names(self, package: Tree) -> list[str]:
        files = (name for name, entry in package.entries.items() if entry.kind.is_file)
        names = {self._site.path(name): name for name in files}
        return [names[path] for path in paths_with_filter(self._git, names)]
