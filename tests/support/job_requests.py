"""What a team does between two runs of the bot's job, and what it sees."""

from tests.support.example import git
from tests.support.forks import POLICY


def set_policy(runner, text):
    runner.push({"../pkgupdate.yaml": POLICY + text})


def merge(runner, host, number):
    git(runner.local, "switch", "-q", "main")
    git(runner.local, "merge", "-q", "--squash", runner.pushed(host.requests[number].branch))
    runner.push({})
    host.change(number, state="merged")


def open_titles(host):
    return {request.branch: request.title for request in host.open_requests()}
