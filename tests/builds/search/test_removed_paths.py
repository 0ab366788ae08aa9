"""A value that has a removed path gets a warning, and no other value does."""

import random

import pytest

from pkgupdate.builds.search.removed_paths import removed_path_warnings
from tests.support.deployers import BASE, URL, WEB, resource
from tests.support.team_files import helm_application, team_files

OTHER = "https://git.example.com/acme/catalog.git"
DB = WEB.replace("web", "db")


def inside(folder, files):
    return {f"{folder}/{name}": text for name, text in files.items()}


OLD, MOVED = inside("prod", BASE), inside("overlays/prod", BASE)


def warnings(local, old=OLD, new=MOVED, **options):
    files = team_files(local, old, new, **options)
    return [(w.file, w.message) for w in removed_path_warnings(files, set())]


def flux_with_source(url):
    source = resource("source.toolkit.fluxcd.io/v1", "GitRepository", {"url": url})
    return f"{source}---\npath: vendor/web/prod\nsourceRef: {{kind: GitRepository, name: app}}\n"


def with_values_source(url):
    chart = "{repoURL: charts.example.com, helm: {valueFiles: [$v/vendor/web/prod/web.yaml]}}"
    return f"sources:\n- {chart}\n- {{repoURL: '{url}', ref: v}}"


REFERENCES = {
    "from the root": "path: vendor/web/prod",
    "dot and slash": "path: ./vendor/web/prod/",
    "from the file's folder": "any: ../vendor/web/prod",
    "a source's ref": "files: [$values/vendor/web/prod/web.yaml]",
    "a parameter": "path: '{{ .root }}/vendor/web/prod'",
    "a template": "{{- if .Values.a }}\npath: {{ .Values.root }}/vendor/web/prod\n{{- end }}",
    "embedded YAML": "values: |\n  apps:\n    - path: vendor/web/prod",
    "one embedded line": "values: |\n  path: vendor/web/prod\n",
    "a generator's key": "files: [a=../vendor/web/prod/web.yaml]",
    "YAML in a quoted string": 'patch: "spec:\\n  path: vendor/web/prod\\n"',
    "a values file from the root": "path: a\nhelm: {valueFiles: [/vendor/web/prod/web.yaml]}",
    "a values file of an own source": with_values_source(URL),
    "an own generator": f"repoURL: {URL}\ndirectories: [{{path: vendor/web/prod}}]",
    "a source without a kind": "path: vendor/web/prod\nsourceRef: {name: app}",
    "own repository": f"repoURL: {URL}\npath: vendor/web/prod",
    "own Flux source": flux_with_source(URL),
}
OTHER_VALUES = {
    "within the package": "web: {path: prod}",
    "a comment": "a: 1 # vendor/web/prod",
    "a longer name": "path: vendor/web/production",
    "a folder that stays": "path: vendor/web\nstage: prod",
    "the new path": "path: vendor/web/overlays/prod",
    "an absolute path": "mountPath: /vendor/web/prod",
    "a URL": f"url: {OTHER}/vendor/web/prod",
    "another repository": f"repoURL: {OTHER}\npath: vendor/web/prod",
    "a values file of another source": with_values_source(OTHER),
    "another repository's generator": f"repoURL: {OTHER}\ndirectories: [{{path: vendor/web/prod}}]",
    "another Flux source": flux_with_source(OTHER),
    "an OCI artifact": "path: vendor/web/prod\nsourceRef: {kind: OCIRepository, name: app}",
}


@pytest.mark.parametrize("text", REFERENCES.values(), ids=REFERENCES)
def test_a_reference_is_reported_with_its_line(text):
    ((file, message),) = warnings({"root/values.yaml": text})
    line = text.count("\n", 0, text.index("vendor/web/prod")) + 1
    assert file == "root/values.yaml"
    assert message.startswith(f"line {line} references `vendor/web/prod")
    assert "resources move to `vendor/web/overlays/prod" in message


@pytest.mark.parametrize("text", OTHER_VALUES.values(), ids=OTHER_VALUES)
def test_another_value_is_not_reported(text):
    assert warnings({"root/values.yaml": text}) == []


@pytest.mark.parametrize(("key", "count"), [("name", 0), ("path", 1), ("manifestsDir", 1)])
def test_a_single_word_needs_the_key_of_a_path(key, count):
    assert (
        len(warnings({"a.yaml": f"{key}: web"}, BASE, inside("base", BASE), package="web")) == count
    )


def test_a_file_with_only_the_words_of_a_path_is_not_parsed():
    files = team_files({"crds.yaml": "name: web\ndescription: for prod\n"}, OLD, MOVED)
    assert list(removed_path_warnings(files, set())) == []
    assert files.documents.cache_info().misses == 0


def test_a_charts_dependency_is_a_path():
    local = {"apps/shop/Chart.yaml": "dependencies: [{repository: 'file://../../vendor/web/prod'}]"}
    assert [file for file, _ in warnings(local)] == ["apps/shop/Chart.yaml"]


@pytest.mark.parametrize(
    ("options", "count"), [({}, 1), ({"url": OTHER}, 0), ({"path": "vendor/web/other"}, 0)]
)
def test_a_values_file_is_in_the_folder_of_its_source(options, count):
    local = {"app.yaml": helm_application("{valueFiles: [prod/web.yaml]}", **options)}
    assert len(warnings(local)) == count


def test_a_path_that_exists_beside_the_file_means_that():
    local = {"lab/a.yaml": "path: vendor/web/prod"} | inside("lab/vendor/web/prod", BASE)
    assert warnings(local) == []


def test_only_the_teams_application_in_the_package_is_searched():
    application = helm_application("{}", "vendor/web/prod")
    example = {"example.yaml": application}
    reported = warnings({"vendor/web/app.yaml": application}, OLD | example, MOVED | example)
    assert [file for file, _ in reported] == ["vendor/web/app.yaml"]


PLAIN = {"prod/web.yaml": WEB, "prod/db.yaml": DB}
STAYS, LISTING = {"prod/db.yaml": DB}, {"prod/kustomization.yaml": "resources: []"}
FOLDER_CHANGES = {
    "a file moves out": (PLAIN, STAYS | {"web/web.yaml": WEB}, "to `vendor/web/web/web.yaml`"),
    "a document moves out": (
        {"prod/db.yaml": f"{DB}---\n{WEB}"},
        STAYS | {"web.yaml": WEB},
        "moves resources",
    ),
    "into a subfolder": (PLAIN, STAYS | {"prod/web/web.yaml": WEB}, "moves resources"),
    "only a README stays": (PLAIN, {"prod/README.md": "Gone"}, "loses all its manifests"),
    "the kustomization goes": (PLAIN | LISTING, PLAIN, "loses its kustomization.yaml"),
    "a file is renamed": (PLAIN, STAYS | {"prod/server.yaml": WEB}, None),
    "a file is deleted": (PLAIN, STAYS, None),
    "a kustomization follows": (PLAIN, STAYS | LISTING | {"web/web.yaml": WEB}, None),
}


@pytest.mark.parametrize(("old", "new", "words"), FOLDER_CHANGES.values(), ids=FOLDER_CHANGES)
def test_a_folder_that_stays_may_lose_what_it_deployed(old, new, words):
    reported = warnings({"a.yaml": "path: vendor/web/prod"}, old, new)
    assert [words in message for _, message in reported] == ([True] if words else [])


def test_a_recursive_source_keeps_what_moves_into_a_subfolder():
    local = {"a.yaml": "path: vendor/web/prod\ndirectory: {recurse: true}"}
    assert warnings(local, PLAIN, STAYS | {"prod/web/web.yaml": WEB}) == []


@pytest.mark.parametrize("seed", range(20))
def test_exactly_the_paths_that_stop_existing_are_reported(seed):
    choose = random.Random(seed)
    names = [f"{a}/{b}/{c}.conf" for a in "ab" for b in "ab" for c in "ab"]
    old, new = (dict.fromkeys(choose.sample(names, 4), "text") for _ in range(2))
    paths = sorted({name[:length] for name in names for length in (1, 3, None)})
    forms = ["vendor/web/{}", "./vendor/web/{}", "../vendor/web/{}", "$values/vendor/web/{}"]
    text = "".join(f"- {choose.choice(forms).format(path)}\n" for path in paths)
    expected = []
    for line, path in enumerate(paths, 1):
        existed, exists = (any(name.startswith(path) for name in side) for side in (old, new))
        if existed and not exists:
            expected.append(f"line {line} references `vendor/web/{path}`, which the update removes")
    assert [message for _, message in warnings({"root/a.yaml": text}, old, new)] == expected
