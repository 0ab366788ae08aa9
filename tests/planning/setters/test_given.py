"""`--set` gives a setter its value in the same update."""

import json
import random

import pytest

import pkgupdate
from tests.support.example import git
from tests.support.rendered_copies import differing_files
from tests.support.seeds import seeds
from tests.support.setter_packages import (
    NEW,
    OLD,
    TENANT,
    checks_of,
    deploy,
    edit,
    field,
    files_of,
    resource,
    setters,
    spec_of,
    update,
)

RENDER_OR_NOT = pytest.mark.parametrize("options", [(), ("--render",)], ids=["plain", "rendered"])
WORD = "Blue-Kettle"


def generated_versions(chance):
    """Return two versions, and for some setters upstream's last value and the team's."""
    old = {"tenant": "example", "zone": "east", "nets": "'[net-a]'"}
    new = old | {"bucket": "sample", "zone": chance.choice(["east", "west"])}
    inline, folder = chance.random() < 0.3, chance.choice(["", "db/"])

    def uses(values, names):
        lines = [field(n, ["net-a"] if n == "nets" else values[n]) for n in names]
        both = f"{values['tenant']}-{values['zone']} # kpt-set: ${{tenant}}-${{zone}}"
        return [*lines, f"both: {both}"]

    before, after = setters(inline=inline, **old), setters(inline=inline, **new)
    for kind in ("Queue", "Topic", "Grant"):
        names = chance.sample(sorted(old), 2)
        name = chance.choice(["name: main", field("name", "example", "tenant")])
        before |= resource(kind, *uses(old, names), name=name)
        added = chance.choice([[], ["bucket"]])
        after |= resource(kind, *uses(new, names + added), name=name)
    after |= resource("Bucket", *uses(new, ["nets"]), name=field("name", "sample", "bucket"))
    if folder:
        after |= setters(folder=folder, size="tiny")
        after |= resource("Disk", field("size", "tiny"), TENANT, folder=folder)
    present = new | {"tenant": "retail"} | ({"size": "tiny"} if folder else {})
    names = chance.sample(sorted(present), 3)
    wanted = {n: "[own-a, own-b]" if n == "nets" else f"own-{n}" for n in names}
    return before, after, {name: (present[name], value) for name, value in wanted.items()}


@pytest.mark.parametrize("seed", seeds(60, default=2))
def test_set_equals_updating_editing_the_setter_and_rendering(fork, seed):
    old, new, values = generated_versions(random.Random(seed))
    deploy(fork, old, new)
    words = [f"--set={name}={value}" for name, (_, value) in values.items()]
    results = {}
    for options in ((), ("--render",)):
        update(fork, *options, *words)
        results["update", options] = files_of(fork)
        fork.ok("undo", "p")
        update(fork, *options)
        fork.ok("choose", "p", *words)
        results["choose", options] = files_of(fork)
        fork.ok("undo", "p")
    update(fork)
    for name, (present, value) in values.items():
        config = "setters.yaml" if "setters.yaml" in new else "Kptfile"
        config = "db/setters.yaml" if name == "size" else config
        edit(fork, config, f" {name}: {present}", f" {name}: {json.dumps(value)}")
    fork.ok("render", "p")
    for route, files in results.items():
        assert not differing_files(files, files_of(fork)), route


@RENDER_OR_NOT
def test_answered_setters_need_no_review(fork, options):
    deploy(fork, OLD, NEW)
    report = update(fork, *options, "--set", "bucket=logs", "--set", "zone=east")
    assert report["verdict"]["status"] == "clean", report["verdict"]
    # The next update fetches the resource under upstream's name.
    assert "# kpt-merge: /sample\n  name: logs " in fork.read("bucket.yaml")
    assert spec_of(fork, "queue.yaml") == {"tenant": "retail", "zone": "east"}


def test_a_value_settles_a_collision_of_its_setter(fork):
    deploy(fork, OLD, NEW | setters(tenant="sample", zone="east", bucket="sample"))
    update(fork, "--on-conflict=fail", "--set", "tenant=audit")
    assert spec_of(fork, "queue.yaml")["tenant"] == "audit"


@pytest.mark.parametrize(
    ("words", "problem"),
    [
        (["--set", f"bukket={WORD}"], "the setters are: bucket, tenant, zone"),
        (["--set", WORD], "--set needs NAME=VALUE"),
        (["--set", f"zone={WORD}", "--walk"], "cannot be combined with a walk"),
    ],
)
def test_a_wrong_value_writes_nothing(fork, words, problem):
    deploy(fork, OLD, NEW)
    before = files_of(fork)
    done = fork.run("update", "p@v1.0.1", *words)
    assert (done.code, files_of(fork)) == (2, before)
    assert problem in done.err
    assert WORD not in done.err


def test_a_setter_that_became_a_list_takes_its_items_in_the_update(fork):
    new = setters(tenant="'[example]'", zone="east")
    new |= resource("Queue", field("tenant", ["example"]), field("zone", "east"))
    deploy(fork, OLD, new)
    failed = fork.run("update", "p@v1.0.1", "--render")
    assert "pkgupdate update p@v1.0.1 --render --set 'tenant=[ITEM, ITEM]'" in failed.err
    assert "needs a list" in fork.run("update", "p@v1.0.1", "--render", "--set=tenant=a").err
    update(fork, "--render", "--set", "tenant=[retail, audit]")
    fork.ok("choose", "p", "--set", "zone=north")
    assert spec_of(fork, "queue.yaml") == {"tenant": ["retail", "audit"], "zone": "north"}


def test_an_encrypted_config_is_refused(fork):
    deploy(fork, OLD, NEW)
    sops = "sops:\n  mac: ENC[AES256_GCM,data:YQ==,iv:YQ==,tag:YQ==,type:str]\n  version: 3.9.0\n"
    fork.edit({"setters.yaml": fork.read("setters.yaml") + sops})
    before = files_of(fork)
    done = fork.run("update", "p@v1.0.1", "--set", f"zone={WORD}")
    assert "cannot be written into an encrypted file" in done.err
    assert files_of(fork) == before


@RENDER_OR_NOT
@pytest.mark.parametrize("inline", [False, True], ids=["file", "inline"])
def test_a_value_is_not_posted(fork, options, inline):
    old = setters(inline=inline, tenant="example") | resource("Queue", TENANT)
    new = old | setters(inline=inline, tenant="example", login="sample")
    new |= resource("Queue", TENANT, field("login", "sample"))
    deploy(fork, old, new | resource("Grant", field("login", "sample")))
    words = ("update", "p@v1.0.1", "--no-build", *options, "--set", f"login={WORD}")
    assert "--set login=VALUE" in fork.ok(*words, "--dry-run")
    posted = fork.ok(*words, "--commit", "--format=markdown")
    posted += git(fork.local, "log", "-1", "--format=%B")
    assert WORD in fork.read("grant.yaml")
    assert WORD not in posted


def test_a_password_for_an_ignored_config_is_not_committed(fork):
    old = setters(tenant="example", password="sample") | resource("Queue", TENANT)
    deploy(fork, old, old | resource("Grant", field("password", "sample")))
    git(fork.local, "rm", "--cached", "p/setters.yaml")
    fork.edit({".gitignore": "setters.yaml\n"})
    done = fork.run("update", "p@v1.0.1", "--render", "--commit", "--set", f"password={WORD}-77x")
    assert done.code, done.out
    assert "grant.yaml" in done.out + done.err
    assert WORD not in git(fork.local, "log", "-p") + done.out + done.err


@pytest.mark.parametrize("inline", [False, True], ids=["file", "inline"])
def test_a_password_for_a_plain_config_is_not_committed(fork, inline):
    old = setters(inline=inline, tenant="example") | resource("Queue", TENANT)
    deploy(fork, old, old | setters(inline=inline, tenant="example", password="sample"))
    words = ("update", "p@v1.0.1", "--commit", "--set")
    done = fork.run(*words, f"password={WORD}-77x")
    assert "secret-in-commit" in done.err
    assert WORD not in git(fork.local, "log", "-p") + done.out + done.err
    fork.ok(*words, "password=sample")  # upstream's example is public
    assert "Git does not have" in fork.ok("choose", "p", "--set", f"password={WORD}-77x")


def test_a_plan_and_the_python_api_take_values(fork):
    deploy(fork, OLD, NEW)
    fork.ok("plan", "p@v1.0.1", "--set", "bucket=logs", "--output", "../plan.json")
    fork.ok("apply", "../plan.json")
    planned = files_of(fork)
    fork.ok("undo", "p")
    pkgupdate.update("p", "v1.0.1", set={"bucket": "logs"})
    assert files_of(fork) == planned
    assert b"name: logs" in planned["bucket.yaml"]


def test_accepting_the_example_settles_its_question(fork):
    deploy(fork, OLD, NEW)
    assert checks_of(update(fork, "--set", "bucket=sample", "--set", "zone=west")) == []


def deploy_with_replicas(fork):
    """The release adds the setter `replicas`, which a Deployment uses."""
    web = resource("Deployment", field("replicas", 2))["deployment.yaml"]
    new = OLD | setters(tenant="example", zone="east", replicas="'2'")
    deploy(fork, OLD, new | {"web.yaml": web.replace("example.org/v1", "apps/v1")})


def test_a_value_that_its_field_cannot_take_is_refused(fork):
    deploy_with_replicas(fork)
    before = files_of(fork)
    done = fork.run("update", "p@v1.0.1", "--set", "replicas=ten")
    assert (done.code, files_of(fork)) == (2, before)
    assert "needs a whole number" in done.err
    update(fork)
    assert "needs a whole number" in fork.run("choose", "p", "--set", "replicas=ten").err


def test_a_wrong_value_in_the_files_can_be_corrected(fork):
    deploy_with_replicas(fork)
    update(fork)
    for name in ("setters.yaml", "web.yaml"):
        text = fork.read(name).replace("'2'", "'ten'").replace("replicas: 2", "replicas: ten")
        (fork.local / "p" / name).write_text(text)
    fork.ok("choose", "p", "--set", "replicas=10")
    assert "replicas: 10 #" in fork.read("web.yaml")
