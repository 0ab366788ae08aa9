"""A Git host that keeps its pull requests in a list."""

from pkgupdate.bot.checks import Checks
from pkgupdate.bot.hosts.host import Issue, PullRequest, outdated_labels


class MemoryHost:
    """Implements `Host`. `calls` names the calls that change something, in order."""

    def __init__(self):
        self.requests, self.calls = [], []
        self.issues, self.checks = [], Checks()
        self.has_required_checks = True

    def change(self, number, **fields):
        self.requests[int(number)] = self.requests[int(number)]._replace(**fields)

    def cancel_auto_merge(self, number):
        if self.requests[int(number)].may_auto_merge:
            event = f"{number} after {len(self.calls)} calls"
            self.change(number, may_auto_merge=False, was_cancelled=True, cancellation=event)

    def find(self, branch):
        return [request for request in self.requests if request.branch == branch]

    def open_requests(self):
        return [request for request in self.requests if request.state == "open"]

    def merged_requests(self, prefix):
        return [r for r in self.requests if r.state == "merged" and r.branch.startswith(prefix)]

    def latest_merged(self, most):
        return self.merged_requests("")[::-1][:most]

    def requires_checks(self, branch):
        return self.has_required_checks

    def read_auto_merge(self, request):
        return request

    def create(self, branch, description):
        self.calls.append("create")
        number = str(len(self.requests))
        self.requests.append(PullRequest(number, branch=branch, **description._asdict()))
        return self.requests[-1]

    def edit(self, request, description):
        self.calls.append("edit")
        self.change(request.id, **description._asdict())

    def set_label(self, request, label):
        self.calls.append("label")
        present = self.requests[int(request.id)].labels
        kept = [old for old in present if old not in (label, *outdated_labels(request, label))]
        self.change(request.id, labels=(*kept, label))

    def close(self, request):
        self.calls.append("close")
        self.change(request.id, state="closed")

    def enable_auto_merge(self, request, commit, method):
        self.calls.append(method)
        self.change(request.id, may_auto_merge=True, was_cancelled=False, commit=commit)
        return False

    def read_checks(self, request):
        return self.checks

    def dashboard_issues(self):
        return list(self.issues)

    def save_dashboard(self, issue, title, body):
        self.calls.append("dashboard")
        number = int(issue.id) if issue else len(self.issues)
        self.issues[number : number + 1] = [Issue(str(number), "issues/1", title, body, True)]
        return "issues/1"

    def disable_auto_merge(self, request):
        self.calls.append("withdraw")
        self.cancel_auto_merge(request.id)
