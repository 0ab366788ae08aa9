"""Evidence that the scan must not take for a copy's origin, and how copied files are chosen."""

from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from pkgupdate.adoption.features import FeatureReader
from pkgupdate.adoption.locate import PathSearch
from pkgupdate.adoption.mentions import Source
from pkgupdate.adoption.origins import CopiedFile, common_folder, find_copied_files
from pkgupdate.adoption.scan import Scan
from pkgupdate.adoption.scoring import Scorer
from pkgupdate.adoption.support import is_contradicted, supporting_files
from pkgupdate.adoption.well_known import KnownUpstream, Recognition, rendered_chart
from pkgupdate.errors import UpstreamError
from tests.package.support import resource

RAW = "https://raw.githubusercontent.com/acme/shop/v1"
WEB = resource("web")
OPERATOR = resource("a", "spec:\n  containers:\n  - image: acme/shop:v1\n", kind="Deployment")
OPERATOR += "---\n" + resource("a", "", kind="ClusterRole")
CRD = resource("a.example.org", "", kind="CustomResourceDefinition")
SHOW_CRDS = "# helm show crds shop --repo https://charts.example.org --version 1.0.0\n"


def proposed(files, message=None):
    def first_commits(paths):
        return dict.fromkeys(paths if message else (), ("c0ffee", message))

    result = Scan(files, files, lambda path: files.get(path, ""), first_commits).run()
    return [proposal.path for proposal in result.proposals]


@pytest.mark.parametrize(
    ("files", "paths"),
    [
        ({"a/README.md": "Copied from https://github.com/acme/shop", "a/x.yaml": OPERATOR}, ["a"]),
        ({"a/README.md": "This runs https://github.com/acme/shop", "a/x.yaml": OPERATOR}, []),
        ({"a/get.sh": f"curl {RAW}/values.yaml > x.yaml", "a/x.yaml": WEB}, []),
        ({"a/get.sh": "curl https://github.com/acme/shop > x.yaml", "a/x.yaml": WEB}, []),
        ({"a/x.yaml": SHOW_CRDS + CRD}, ["a/x.yaml"]),
        ({"a/x.yaml": SHOW_CRDS + resource("a", "", kind="HelmRelease")}, []),
    ],
)
def test_an_address_counts_only_if_it_can_be_the_origin(files, paths):
    assert proposed(files) == paths


def test_a_commit_that_fills_the_whole_repository_names_no_copy():
    message = f"Copy {RAW}/all.yaml"
    assert proposed({"a/x.yaml": OPERATOR}, message) == ["a/x.yaml"]
    assert proposed({"a/x.yaml": OPERATOR, "b/y.yaml": WEB}, message) == []


def features(*names, body="data:\n  a: b\n"):
    return FeatureReader().read_features("---\n".join(resource(n, body) for n in names).encode())


def test_a_large_file_with_one_shared_resource_was_not_copied():
    upstream = {"all.yaml": features(*"abcdefgh")}
    assert find_copied_files({"ours.yaml": features("a")}, upstream) == []
    assert len(find_copied_files({"all.yaml": features("a")}, upstream)) == 1


def test_a_kustomization_shows_no_origin():
    files = {"kustomization.yaml": features("a")}
    assert find_copied_files(files, files) == []


def test_a_copied_subfolder_points_at_its_parent():
    assert common_folder([CopiedFile("deploy/crds/a.yaml", ("crds/a.yaml",), 1)]) == "deploy/"


def test_mostly_renamed_resources_are_not_the_same():
    scorer = Scorer({"a.yaml": features("a", "our-b", "our-c")})
    assert not scorer.has_same_resources({"a.yaml": features("a", "b", "c")})
    assert scorer.has_same_resources({"a.yaml": features("a")})


ADD_ON = KnownUpstream("shop", "https://example.org/shop", (), chart="https://example.org/shop")


def test_an_asset_may_have_an_address_of_its_own():
    add_on = ADD_ON._replace(assets=["https://example.net/{version}.yaml"])
    assert add_on.addresses("1.0.0") == ["https://example.net/{version}.yaml@1.0.0"]


@pytest.mark.parametrize(("version", "marks"), [("1.0.0", "comments"), ("3.0.0", "")])
def test_upstream_may_have_stopped_publishing_helms_output(version, marks):
    add_on = ADD_ON._replace(rendered="comments", rendered_before="2.0.0")
    assert Recognition(add_on, versions={version}).published_marks == marks


def test_a_resource_that_only_the_chart_has_shows_a_render():
    recognition = Recognition(ADD_ON._replace(chart_resources=["ConfigMap/web"]))
    assert rendered_chart([WEB], recognition).name == "shop"
    assert rendered_chart([resource("other")], recognition) is None


def test_a_charts_own_readme_is_no_evidence():
    files = {"c/README.md": f"curl {RAW}/all.yaml > x.yaml", "x.yaml": WEB}
    assert proposed(files) == ["x.yaml"]
    assert "x.yaml" not in proposed(files | {"c/Chart.yaml": "", "c/templates/a.txt": ""})


def test_the_files_beside_a_download_script_need_no_upstream():
    files = {"a/get.sh": f"curl {RAW}/all.yaml > base/x.yaml", "a/base/x.yaml": WEB}
    files["a/patches/y.yaml"] = resource("patch")
    assert Scan(files, files, lambda path: files.get(path, ""), lambda _: {}).run().unknown == []


def test_a_link_in_the_top_readme_is_tied_to_no_file():
    assert (
        proposed({"README.md": "Copied from https://github.com/acme/shop", "a/x.yaml": OPERATOR})
        == []
    )


@pytest.mark.parametrize(
    ("source", "text", "is_supported"),
    [
        (Source("chart", "https://a.example/shop@1.0.0"), f"{WEB}  chart: shop-1.0.0\n", True),
        (Source("chart", "https://a.example/shop@1.0.0"), OPERATOR, False),
        (Source("download", "https://other.example/shop.yaml"), OPERATOR, True),
        (Source("download", "install.yaml"), OPERATOR, False),
    ],
)
def test_a_file_supports_only_the_project_that_it_installs(source, text, is_supported):
    assert bool(supporting_files(source, {"x.yaml": text})) is is_supported


def test_crds_do_not_contradict_the_address_of_an_installer():
    release = "https://github.com/kubernetes-sigs/metrics-server/releases/download/v0.7.1"
    source = Source("download", f"{release}/components.yaml")
    assert is_contradicted(source, WEB)
    assert not is_contradicted(source, CRD)


def test_renamed_resources_are_compared_by_their_lines_alone():
    copy = {"a.yaml": features("a", body="x: 1\n") + features("b", body="z: 2\n")}
    swapped = {"a.yaml": features("a", body="z: 2\n") + features("b", body="x: 1\n")}
    assert not any(Scorer(copy).distance_to_version(swapped, by_name=False))
    assert any(Scorer(copy).distance_to_version(swapped, by_name=True))


class Repository:
    """One commit, with a blob's content as its id."""

    def __init__(self, files):
        self._files = files

    def tree(self, commit, folder):
        prefix = f"{folder.strip('/')}/".lstrip("/")
        return {
            path: SimpleNamespace(path=path.removeprefix(prefix), oid=text, kind="file")
            for path, text in self._files.items()
            if path.startswith(prefix)
        }

    def ensure_all(self, places):
        """All blobs are here."""

    def read_one(self, oid):
        return oid.encode()


def search(upstream, copy):
    return PathSearch(Repository(upstream), {path: text.encode() for path, text in copy.items()})


def test_a_chart_is_found_by_its_name():
    copy = {"Chart.yaml": "name: web\nversion: 1.0.0\n"}
    assert search({"charts/web/Chart.yaml": ""}, copy).chart_folder(["c"]) == "/charts/web"
    assert (
        search({"a/web/Chart.yaml": "", "b/web/Chart.yaml": ""}, copy).chart_folder(["c"]) is None
    )


def test_only_manifests_are_searched():
    paths = search({"docs/web.md": WEB}, {"web.yaml": WEB}).best_matching_paths(["c"], is_file=True)
    assert paths == []


def test_a_known_variant_beats_an_equal_file_elsewhere():
    finder = search({"a/web.yaml": WEB, "deploy/web.yaml": WEB}, {"web.yaml": WEB})
    matches = finder.best_matching_variants(["c"], ["deploy"], is_file=True)
    assert [match.path for match in matches] == ["/deploy/web.yaml"]


def test_a_sibling_is_in_the_same_folder():
    upstream = {"deploy/a.yaml": resource("a"), "deploy/ha/web.yaml": WEB}
    assert (
        search(upstream, {"web.yaml": WEB}).better_matching_sibling("c", "/deploy/a.yaml") is None
    )


@pytest.mark.parametrize(("name", "release"), [("all", "latest/download"), ("$V", "download/")])
def test_the_latest_release_stands_in_only_for_a_file_without_a_version(name, release):
    address = f"https://github.com/acme/shop/releases/download/$V/{name}.yaml"
    files = {"a/get.sh": f"curl {address} > x.yaml", "a/x.yaml": OPERATOR}
    (proposal,) = Scan(files, files, lambda path: files.get(path, ""), lambda _: {}).run().proposals
    assert f"/releases/{release}" in proposal.source.address


def test_variants_from_all_over_the_repository_cannot_be_followed():
    upstream = {"a/one.yaml": resource("one"), "b/two.yaml": resource("two")}
    finder = search(upstream, {"all.yaml": "---\n".join(upstream.values())})
    assert finder.best_matching_variants(["c"], ["a", "b"], is_file=True) == []


@pytest.mark.parametrize("code", ["too-large", "git-failed"])
def test_only_a_file_that_is_too_large_is_skipped(monkeypatch, code):
    def fail(*_):
        raise UpstreamError(code, "unreadable")

    monkeypatch.setattr(Repository, "read_one", fail)
    finder = search({"a/web.yaml": WEB}, {"web.yaml": WEB})
    with nullcontext() if code == "too-large" else pytest.raises(UpstreamError):
        assert finder.best_matching_paths(["c"], is_file=True) == []


@pytest.mark.parametrize("prefix", ["", "deploy/"])
@pytest.mark.parametrize(
    "copy",
    [
        pytest.param({"v1.19": "old", "v1.20": "new"}, id="unedited"),
        pytest.param({"v1.19": "old", "v1.20": "old"}, id="one-edited-to-equal-the-other"),
        pytest.param({"v1.19": "new", "v1.20": "old"}, id="swapped"),
        pytest.param({"v1.20": "old"}, id="only-the-edited-one"),
    ],
)
def test_a_file_with_the_same_folder_and_name_wins_over_a_closer_variant(copy, prefix):
    def variants(modes, top=""):
        read = FeatureReader().read_features
        return {
            f"{top}{folder}/web.yaml": read(resource("web", f"data:\n  {mode}: x\n").encode())
            for folder, mode in modes.items()
        }

    local = variants(copy)
    copied = find_copied_files(local, variants({"v1.19": "old", "v1.20": "new"}, prefix))
    assert {f.name: f.local for f in copied} == {prefix + path: (path,) for path in local}


@pytest.mark.parametrize("folder", ["v1.19", "v1.20"])
def test_the_name_of_the_adopted_folder_decides_between_equal_variants(folder):
    web = FeatureReader().read_features(WEB.encode())
    upstream = {"v1.19/web.yaml": web, "v1.20/web.yaml": web}
    (copied,) = find_copied_files({"web.yaml": web}, upstream, folder)
    assert copied.name == f"{folder}/web.yaml"


def test_a_second_copy_of_a_variant_is_not_tied_to_a_different_one():
    web = FeatureReader().read_features(WEB.encode())
    local, upstream = (dict.fromkeys([f"{f}/web.yaml", "metal/web.yaml"], web) for f in "ab")
    assert [file.name for file in find_copied_files(local, upstream)] == ["metal/web.yaml"]
