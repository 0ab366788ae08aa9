"""Reconcile against a simulated host, through thousands of seeded events."""

from contextlib import contextmanager, suppress

import pytest

from pkgupdate.bot.hosts.host import Description, PullRequest, host_error
from pkgupdate.bot.publish import publish
from pkgupdate.bot.reconcile import Drop, LeaveToPerson, Pause, Propose, Verb, reconcile
from pkgupdate.bot.records import Record, Status, key_of, read_record, with_record
from tests.bot.sequences import REVIEW_LABEL, Seen, World, events
from tests.support.memory_host import MemoryHost


class FaultyHost:
    """Fails one call, either before or after it has taken effect."""

    def __init__(self, world, fault):
        self._world, (self._left, self._error) = world, fault or (-1, None)

    def __getattr__(self, name):
        def call(*arguments):
            self._step()
            result = getattr(self._world if name == "push" else self._world.host, name)(*arguments)
            self._step()
            return result

        return call

    def _step(self):
        self._left -= 1
        if self._left == -1:
            raise host_error("call", "HTTP 500") if self._error is OSError else self._error


class Simulation(World):
    """branch_per_version: as in a fleet. A job has one branch."""

    def __init__(self, branch_per_version):
        super().__init__()
        self.host, self.heads, self.foreign = MemoryHost(), {}, set()
        self._branch_per_version = branch_per_version

    def open_requests(self):
        return [
            Seen(int(r.id), r.branch, self.heads[r.branch], r.may_auto_merge, r.is_draft, r.labels)
            for r in self.host.open_requests()
            if r.branch != self.strangers_branch
        ]

    def snapshot(self):
        return list(self.host.calls), dict(self.heads)

    def has_commit(self, branch, _commit):
        return branch in self.foreign

    def push(self, branch, commit):
        self.heads[branch] = tuple(map(int, commit.split(".")))
        self.foreign.discard(branch)

    def run_bot(self, fault=None):
        host = FaultyHost(self, fault)
        with suppress(KeyboardInterrupt):
            publish(host, [self._goals()], self.host.open_requests(), host.push)

    def _goals(self):
        in_use = {request.branch for request in self.host.open_requests()}
        if self.is_held or self.is_broken:
            goals = dict.fromkeys(in_use, Pause("held back"))
        else:
            goals = dict.fromkeys(in_use, Drop("it is not the newest"))
            if self.newest != self.present:
                version = "{}.{}".format(*self.newest)
                branch = f"up-{version}" if self._branch_per_version else "up"
                needs_push = self.heads.get(branch) != self.newest or branch in self.foreign
                goals[branch] = proposal(version, needs_push=needs_push, is_clean=self.is_clean)
        goals |= dict.fromkeys(in_use & self.foreign, LeaveToPerson())
        return goals | dict.fromkeys(in_use & {self.strangers_branch}, LeaveToPerson(False))

    @contextmanager
    def strangers_request(self):
        self.strangers_branch = "up-mine"
        number = int(self.host.create("up-mine", Description("main", "Mine", "My text")).id)
        self.host.change(number, may_auto_merge=True)
        yield lambda: self.host.requests[number]
        self.host.change(number, state="closed")

    def on_pass_checks(self, request):
        self.host.change(request.number, state="merged")

    def on_draft(self, request):
        self.host.change(request.number, is_draft=not request.is_draft)

    def on_label(self, request, is_added):
        others = tuple(label for label in request.labels if label != REVIEW_LABEL)
        self.host.change(request.number, labels=(*others, *[REVIEW_LABEL] * is_added))

    def on_cancel(self, request):
        self.host.cancel_auto_merge(request.number)

    def on_push_commit(self, request):
        self.foreign.add(request.branch)

    def on_close(self, request):
        self.host.change(request.number, state="closed")

    def duplicate(self, _pick, request):
        if request and not self.is_objected(request) and request.number not in self.edited:
            number = str(len(self.host.requests))
            self.host.requests.append(self.host.requests[request.number]._replace(id=number))


def proposal(version="1.1", *, needs_push=False, is_clean=True, method="squash"):
    description = Description("main", f"Update to {version}", "Text")
    record = Record(versions=(key_of(version),))
    return Propose(version, needs_push, description, record, is_clean, method)


@pytest.mark.integration
@pytest.mark.parametrize("branch_per_version", [False, True])
def test_auto_merge_is_on_only_if_the_run_wants_it_and_nobody_objects(branch_per_version):
    merging_runs = 0
    for seed in range(100):
        world = Simulation(branch_per_version)
        try:
            world.play(events(seed, 40))
        except AssertionError as error:
            raise AssertionError(f"seed {seed}") from error
        merging_runs += world.merging_runs
    assert merging_runs > 200  # a bot that never merges would also keep the rule


def request_with(status, **fields):
    body = with_record("Text", Record(status, versions=(key_of("1.1"),)))
    return PullRequest("1", branch="up", body=body, labels=(status.label,))._replace(**fields)


def verbs(goal, request):
    (result,) = reconcile([{"up": goal}], [request])
    return [action.verb for action in (*result.withdrawals, *result.actions)]


def test_a_paused_update_merges_again_although_we_cancelled_its_auto_merge():
    assert Verb.MERGE in verbs(proposal(), request_with(Status.PAUSED, was_cancelled=True))
    assert Verb.MERGE not in verbs(proposal(), request_with(Status.MERGING, was_cancelled=True))


def test_a_persons_auto_merge_does_not_cover_a_newer_commit():
    approved = request_with(Status.REVIEW, may_auto_merge=True)
    assert Verb.WITHDRAW not in verbs(proposal(is_clean=False), approved)
    assert verbs(proposal(is_clean=False, needs_push=True), approved)[0] is Verb.WITHDRAW


def test_auto_merge_is_withdrawn_when_the_job_no_longer_asks_for_it():
    armed = request_with(Status.MERGING, may_auto_merge=True)
    assert verbs(proposal(method=""), armed)[0] is Verb.WITHDRAW


@pytest.mark.parametrize(("labels", "is_withdrawn"), [((), True), ((REVIEW_LABEL,), False)])
def test_an_earlier_release_had_withdrawn_only_what_it_labelled(labels, is_withdrawn):
    body = "## Update\n\n**Verdict: review.**\n\n<!-- pkgupdate-versions: 0123456789ab -->\n"
    request = PullRequest("1", branch="up", body=body, labels=labels, may_auto_merge=True)
    assert (Verb.WITHDRAW in verbs(proposal(is_clean=False), request)) is is_withdrawn


def test_a_paused_update_is_closed_once_the_package_has_left_its_start():
    body = with_record("Text", Record(Status.PAUSED, starts=("aa",)))
    request = PullRequest("1", branch="up", body=body)
    assert Verb.CLOSE not in verbs(Pause("held back", {"aa"}), request)
    assert Verb.CLOSE in verbs(Pause("held back", {"bb"}), request)


def merging_world():
    world = Simulation(branch_per_version=False)
    world.play([("release", 0), ("run", 0)])
    return world


def test_a_failure_to_enable_auto_merge_is_no_hold_but_a_later_cancellation_is(monkeypatch):
    def refuse(*_):
        raise host_error("enable auto-merge", "HTTP 502")

    world = merging_world()
    world.play([("toggle_hold", 0), ("run", 0), ("toggle_hold", 0)])
    with monkeypatch.context() as patch:
        patch.setattr(world.host, "enable_auto_merge", refuse)
        world.run_bot()
    world.run_bot()
    assert world.host.requests[0].may_auto_merge
    world.play([("cancel", 0), ("run", 0)])
    assert not world.host.requests[0].may_auto_merge


@pytest.mark.parametrize("release", ["release", "major_release"])
@pytest.mark.parametrize("step", range(14))
def test_no_fault_leaves_an_old_description_beside_a_new_commit(release, step):
    world = merging_world()
    world.play([(release, 0), ("failing_run", step)])
    (request,) = world.host.requests
    if world.heads["up"] == world.newest:
        assert "1.1" not in request.title
        assert (
            request.title == "Update to {}.{}".format(*world.newest) or "Text" not in request.body
        )


@pytest.mark.parametrize(("own_stop", "version"), [("", "v=1"), ("a1", "v=2")])
def test_only_a_record_with_our_own_stop_has_the_second_format(own_stop, version):
    record = Record(Status.PAUSED, own_stop=own_stop)
    body = with_record("Text", record)
    assert version in body and read_record(PullRequest("1", body=body)) == record
