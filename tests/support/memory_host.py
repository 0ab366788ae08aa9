"""A Git host that keeps its pull requests in a list."""

from pkgupdate.bot.hosts.host import PullRequest


class MemoryHost:
    """Implements `Host`. `calls` names the calls that change something, in order."""

    def __init__(self):
        self.requests, self.branches, self.calls = [], [], []

    def change(self, number, **fields):
        self.requests[int(number)] = self.requests[int(number)]._replace(**fields)

    def find(self, branch):
        return [r for r in self.requests if self.branches[int(r.id)] == branch]

    def create(self, branch, description):
        self.calls.append("create")
        self.branches.append(branch)
        self.requests.append(PullRequest(str(len(self.requests)), **description._asdict()))
        return self.requests[-1]

    def edit(self, request, description):
        self.calls.append("edit")
        self.change(request.id, **description._asdict())

    def set_label(self, request, label):
        self.calls.append("label")
        self.change(request.id, labels=(label,))

    def enable_auto_merge(self, request, commit, method):
        self.calls.append(method)
        self.change(request.id, may_auto_merge=True, commit=commit)
        return False

    def disable_auto_merge(self, request):
        self.calls.append("withdraw")
        self.change(request.id, may_auto_merge=False)
