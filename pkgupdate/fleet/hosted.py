"""Publish a fleet's updates on a known host, by the rules that the CI job follows."""

from __future__ import annotations

import os
from collections.abc import Iterable
from dataclasses import replace
from functools import partial
from typing import Final

from pkgupdate.bot.hosts.gitea import Gitea
from pkgupdate.bot.hosts.github import GitHub
from pkgupdate.bot.hosts.gitlab import GitLab
from pkgupdate.bot.hosts.host import Host, host_error
from pkgupdate.bot.hosts.publish import BranchHistory, Proposal, describe, hand_over, publish
from pkgupdate.errors import PkgUpdateError
from pkgupdate.fleet.inventory import HandIn
from pkgupdate.fleet.orders import Batch, Prepared
from pkgupdate.fleet.outcome import PackageOutcome, UpdateState
from pkgupdate.fleet.request_command import RequestCommand
from pkgupdate.report.markdown import render_markdown
from pkgupdate.report.report import Report
from pkgupdate.report.verdict import decide_verdict
from pkgupdate.upstream.downstream import Downstream, RefChange
from pkgupdate.upstream.remote import parse_remote

_MAX_BODY: Final = 48_000
"""In bytes. Hosts and push options allow 65,536, which must also hold after base64."""
_API_PATHS: Final = {"gitlab": "/api/v4", "gitea": "/api/v1"}


def pull_request_body(report: Report) -> str:
    """Return the Markdown report, cut to what every host accepts."""
    text = render_markdown(report)
    whole = text.encode()
    if len(whole) <= _MAX_BODY:
        return text
    return f"{whole[:_MAX_BODY].decode('utf-8', 'ignore')}\n\n…\n"


class HostedRepository:
    """Publishes the updates of one repository."""

    def __init__(self, batch: Batch, repository: Downstream) -> None:
        self._batch, self._repository = batch, repository
        self._hosts: dict[HandIn, Host] = {}

    def publish_update(self, update: Prepared, tip: str, *, is_unchanged: bool) -> PackageOutcome:
        """Push `tip` unless the branch already makes its changes, and publish the pull request."""
        try:
            return self._publish(update, tip, is_unchanged=is_unchanged)
        except PkgUpdateError as error:
            return replace(update.outcome, state=UpdateState.FAILED, error=error)

    def _publish(self, update: Prepared, tip: str, *, is_unchanged: bool) -> PackageOutcome:
        order, report = update.order, update.report
        if order.hand_in not in self._hosts:
            self._hosts[order.hand_in] = _open_host(self._batch, order.hand_in)
        host = self._hosts[order.hand_in]
        history = BranchHistory(host.find(order.branch_name))
        if declining := history.declining_request(report):
            return replace(update.outcome, state=UpdateState.DECLINED, answer=declining.url)
        report = history.with_revert_noted(report)
        pushed = order.present.commit if order.present else ""
        stays = is_unchanged and not history.must_be_rebased
        push = None if stays else partial(self._push, RefChange(order.branch, tip, pushed))
        description = describe(self._batch.base, [report], pull_request_body(report))
        verdict = decide_verdict(report)
        proposal = Proposal(order.branch_name, pushed if stays else tip, description, verdict)
        published = publish(host, history, proposal, push, order.hand_in.merge_method)
        state = UpdateState.IN_REVIEW if stays and history.open_request else UpdateState.HANDED_IN
        if published.is_auto_merging:
            state = UpdateState.MERGED if published.is_merged else UpdateState.MERGING
        return replace(
            update.outcome,
            state=state,
            answer=published.url,
            verdict=verdict,
            note=published.problem,
        )

    def _push(self, change: RefChange) -> None:
        if why := self._repository.push([change]).get(change.name):
            raise PkgUpdateError(
                "push-refused",
                f"{self._batch.member.name} refused {change.name.removeprefix('refs/heads/')}",
                why=why,
                hint="run again if someone else pushed; else check the branch protection rules",
            )


def hand_over_branches(batch: Batch, settings: HandIn, branches: Iterable[str]) -> None:
    """Withdraw auto-merge from branches that people have pushed to. Raises PkgUpdateError."""
    host = _open_host(batch, settings)
    for branch in branches:
        hand_over(host, BranchHistory(host.find(branch)))


def _open_host(batch: Batch, settings: HandIn) -> Host:
    remote = parse_remote(batch.member.url)
    path = remote.path.strip("/").removesuffix(".git")
    is_web = remote.scheme in ("http", "https")
    server = remote.host if is_web else remote.host.partition(":")[0]  # not the port of SSH
    if settings.host == "github":
        command = RequestCommand(settings, batch.member.key[0], batch.run, {})
        return GitHub(f"{server}/{path}", command.run_when_allowed)
    variable = f"{settings.host.upper()}_TOKEN"
    if not os.environ.get(variable):
        raise host_error("open the pull request", f"the variable {variable} is not set")
    scheme = remote.scheme if is_web else "https"
    api_url = settings.api_url or f"{scheme}://{server}{_API_PATHS[settings.host]}"
    # A server below a path, such as /git, has that path in its repositories' addresses too.
    prefix = parse_remote(api_url).path.removesuffix(_API_PATHS[settings.host]).strip("/")
    path = path.removeprefix(f"{prefix}/") if is_web else path
    host_class = GitLab if settings.host == "gitlab" else Gitea
    return host_class(api_url, path, os.environ[variable])
