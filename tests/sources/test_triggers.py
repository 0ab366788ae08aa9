"""Restart annotations and the names of Jobs are renewed if something must run again."""

import pytest
import yaml

from pkgupdate.document.merge_comment import add_merge_comment
from pkgupdate.package.model.job_names import match_renamed_jobs
from pkgupdate.package.model.manifests import split_manifests
from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.sources.private_output import generated_secrets
from pkgupdate.sources.random_values import keep_generated_values
from tests.package.support import collisions, merge

# What each render generates: the stored one, and two for each of two updates.
WORDS = ("oldaaa", "xkkzpa", "qqwazb", "mmrtuv", "hhgbcd")
TIMES = tuple(
    f"2026-{t}" for t in ("01-05-08-00", "02-06-09-10", "02-06-09-11", "03-07-10-20", "03-07-10-21")
)
NOWS = tuple(f"2026-01-05 08:00:0{second}.5 +0000 UTC m=+0.1" for second in range(5))


def manifest(kind, name, **body):
    version = {"Job": "batch/v1", "Deployment": "apps/v1"}.get(kind, "v1")
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, **body}


def workload(kind, name, metadata=None, tag=1, reads="other", args=("run",), **spec):
    container = {"name": "app", "image": f"web:1.0.{tag}", "args": [*args]}
    container["envFrom"] = [{"configMapRef": {"name": reads}}]
    template = {"metadata": metadata or {}, "spec": {"containers": [container]}}
    return manifest(kind, name, spec={"template": template, **spec})


def settings(version):
    return manifest("ConfigMap", "settings", data={"agent": f"web/1.0.{version}"})


def updated(chart, words=WORDS):
    """Update `chart(word, version)` from version 1 to 2. Repeating that must change nothing."""

    def render(word, version=2):
        text = yaml.safe_dump_all(chart(word, version))
        return {"all.yaml": FileState.whole(FileKind.FILE, text.encode())}

    base = render(words[0], 1)
    result = keep_generated_values(render(words[1]), render(words[2]), base, dict(base))
    files = result.files
    again = keep_generated_values(render(words[3]), render(words[4]), files, dict(files))
    assert (again.files, result.new, result.warnings) == (files, [], [])
    assert result.kept or not generated_secrets(files, render(words[2]), files)
    return list(yaml.safe_load_all(files["all.yaml"].content))


@pytest.mark.integration
@pytest.mark.parametrize("words", [WORDS, TIMES, NOWS], ids=["random", "date", "now"])
@pytest.mark.parametrize("field", ["annotations", "labels"])
def test_only_the_pods_whose_settings_change_are_restarted(field, words):
    def chart(word, version):
        mark = {field: {"mark": word}}
        reader = workload("Deployment", "web", mark, reads="settings")
        return [reader, workload("Deployment", "db", mark), settings(version)]

    reader, other, _ = updated(chart, words)
    assert (reader, other) == (chart(words[1], 2)[0], chart(words[0], 2)[1])


@pytest.mark.integration
@pytest.mark.parametrize("words", [WORDS, TIMES], ids=["random", "date"])
def test_only_changed_jobs_get_their_new_names(words):
    def chart(word, version):
        return [
            workload("Job", f"app-migrate-{word}", tag=version),
            workload("Job", f"app-seed-{word}", reads="settings"),
            workload("Job", f"app-wait-{word}", args=[f"job/app-migrate-{word}"]),
            settings(version),
            workload("Job", f"app-once-{word}"),
        ]

    assert updated(chart, words) == [*chart(words[1], 2)[:-1], chart(words[0], 2)[-1]]


def test_a_claim_with_the_name_of_a_job_keeps_it():
    def chart(word, version):
        name = f"migrate-{word}"
        return [workload("Job", name, tag=version), manifest("PersistentVolumeClaim", name)]

    assert updated(chart) == [chart(WORDS[1], 2)[0], chart(WORDS[0], 2)[1]]


def test_a_label_that_a_selector_needs_is_kept():
    def chart(word, version):
        labels, selector = {"labels": {"id": word}}, {"matchLabels": {"id": word}}
        web = workload("Deployment", "web", labels, reads="settings", selector=selector)
        return [web, settings(version)]

    assert updated(chart) == chart(WORDS[0], 2)


@pytest.mark.parametrize(
    ("kind", "key"),
    [
        pytest.param("Deployment", "example.org/api-token", id="credential"),
        pytest.param("Job", "rollme", id="immutable"),
    ],
)
def test_an_annotation_that_must_not_change_is_kept(kind, key):
    def chart(word, version):
        metadata = {"annotations": {key: f"{word}7Qx" * 3}}
        return [workload(kind, "web", metadata, reads="settings"), settings(version)]

    assert updated(chart) == chart(WORDS[0], 2)


def test_an_annotation_that_repeats_a_token_is_kept():
    def chart(word, version):
        web = workload("Deployment", "web", {"annotations": {"id": word}}, reads="settings")
        return [web, settings(version), manifest("Secret", "db", stringData={"token": word})]

    assert updated(chart) == chart(WORDS[0], 2)


@pytest.mark.parametrize(
    ("old", "new", "file", "is_match"),
    [
        ("migrate-1-9", "migrate-1-10", "other.yaml", True),
        ("migrate-1-9-x7k2p", "migrate-1-10-94041", "job.yaml", True),
        ("migrate-x7k2p", "migrate-9qw4z", "other.yaml", False),
        ("migrate-x7k2p", "cleanup-9qw4z", "job.yaml", False),
        ("db-migrate", "db-drop", "job.yaml", False),
    ],
)
def test_the_next_run_of_a_job_is_recognized(old, new, file, is_match):
    removed = split_manifests("job.yaml", yaml.safe_dump(manifest("Job", old)))
    added = split_manifests(file, yaml.safe_dump(manifest("Job", new)))
    assert bool(match_renamed_jobs(removed, added)) == is_match


def test_a_patch_with_renewed_values_is_clean_and_keeps_edits(fork, tmp_path, monkeypatch):
    monkeypatch.setenv("PKGUPDATE_VERDICT", "strict")

    def two_runs(version, *words):
        for word in words:
            mark = {"annotations": {"rollme": word.upper()}}
            resources = [
                workload("Job", f"migrate-{word}", tag=version, backoffLimit=1),
                workload("Deployment", "web", mark, reads="settings"),
                settings(version),
                manifest("Secret", "db", stringData={"password": word[::-1] * 3}),
            ]
            (tmp_path / word).write_text(yaml.safe_dump_all(resources))
        return [f"p@v1.0.{version}", *(f"--from={tmp_path / word}" for word in words)]

    fork.ok("get", *two_runs(1, WORDS[0], WORDS[4]))
    (file,) = (fork.local / "p").glob("*.yaml")
    fork.edit({file.name: file.read_text().replace("backoffLimit: 1", "backoffLimit: 7")})
    report = fork.ok("update", *two_runs(2, *WORDS[1:3]), "--commit")
    assert "Verdict: clean" in report
    for text in (f"migrate-{WORDS[1]}", WORDS[1].upper(), WORDS[0][::-1], "backoffLimit: 7"):
        assert text in file.read_text()
    assert "Nothing to do" in fork.ok("update", *two_runs(2, *WORDS[3:]))


def test_edits_follow_a_renamed_job_whose_namespace_a_rule_has_set():
    def job(name, **fields):
        data = workload("Job", name, **fields)
        data["metadata"]["namespace"] = "shop"
        return yaml.safe_dump(data)

    renamed = add_merge_comment(job("migrate-b", tag=2), "default", "migrate-a")
    sides = job("migrate-a"), renamed, job("migrate-a", backoffLimit=7)
    result = merge(*({"job.yaml": text} for text in sides))
    assert (collisions(result), list(result.warnings)) == ([], [])
