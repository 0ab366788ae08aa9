"""Turn every merge case of testdata/cases into a fetched package with a pending update."""

import shutil
from pathlib import Path

from pkgupdate.document.document import Document
from pkgupdate.kptfile.rewrite import copy_fields
from pkgupdate.merge.policy import Policy
from pkgupdate.planning.on_disk import plan_update
from pkgupdate.planning.update_options import PackageSettings, UpdateRequest
from pkgupdate.upstream.address import parse_address
from tests.planning import package_cases
from tests.support.upstream_repo import Repo, config_map, fetch_package

CASES = Path(__file__).parents[2] / "testdata" / "cases"
WITH_THREE_SIDES = sorted(
    side.parent.relative_to(CASES).as_posix()
    for name in ("original", "original.yaml")
    for side in CASES.rglob(name)
)
PACKAGES = [name for name in package_cases.names() if "refused" not in package_cases.load(name)]
NAMES = [*WITH_THREE_SIDES, *(f"packages/{name}" for name in PACKAGES)]


def copy_side(name, side, target):
    source = CASES / name / side
    if source.is_dir():
        shutil.copytree(source, target, symlinks=True)
        # An upstream folder that loses its last YAML file counts as moved.
        (target / "unchanged.yaml").write_text(config_map("unchanged", key="value"))
        return
    target.mkdir(parents=True)
    content = source.with_suffix(".yaml").read_bytes()
    is_kptfile = b"kind: Kptfile" in content.splitlines()
    (target / ("Kptfile" if is_kptfile else "resources.yaml")).write_bytes(content)


class Catalog:
    """The upstreams of all cases: the original at v1.0.0, and upstream's side at v1.0.1."""

    def __init__(self, folder, repositories):
        self.repositories = repositories
        self.world = package_cases.World(folder / "world", PACKAGES)
        self.repo = Repo(folder / "cases")
        for tag, side in (("v1.0.0", "original"), ("v1.0.1", "upstream")):
            shutil.rmtree(self.repo.path / "all", ignore_errors=True)
            for name in WITH_THREE_SIDES:
                copy_side(name, side, self.repo.path / "all" / name)
            self.repo.commit({}, tag)


class Copy:
    """One case as `get` writes it, and after `edit` with the local side."""

    def __init__(self, catalog, name, root):
        self._catalog, self._name, self.root = catalog, name, root
        self._case, self._ref = None, "v1.0.1"
        address = f"{catalog.repo.path}.git/all/{name}@v1.0.0"
        if name.startswith("packages/"):
            self._case = package_cases.load(Path(name).name)
            self._ref = self._case.get("ref", "v2")
            address = f"{catalog.world.catalog.path}.git/{Path(name).name}@v1"
        fetch_package(parse_address(address), root, cache_dir=catalog.repositories.run.cache_dir)

    def edit(self):
        if self._case:
            self._catalog.world.write(self.root, self._case.get("local", {}))
            return
        kptfile = self.root / "Kptfile"
        text = kptfile.read_text()
        shutil.rmtree(self.root)
        copy_side(self._name, "local", self.root)
        if kptfile.exists():
            tracking = (("upstream",), ("upstreamLock",))
            text = copy_fields(Document(kptfile.read_text()), Document(text), tracking)
        kptfile.write_text(text)

    def plan(self, **policy):
        strategy = self._case.get("strategy") if self._case else None
        settings = PackageSettings(policy=Policy(**policy), strategy=strategy, allow_dirty=True)
        return plan_update(
            self.root, settings, UpdateRequest(self._ref), self._catalog.repositories
        )
