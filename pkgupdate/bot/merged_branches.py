"""Delete the job's branches once their pull requests are merged.

The next update then gets a new branch. Moving the old one across a change of a workflow may need a
permission that the token lacks.
"""

from collections.abc import Callable, Iterator, Sequence, Set

from pkgupdate.bot.branches import JobCheckout, RemoteBranch, branches_on_origin
from pkgupdate.bot.hosts.host import PullRequest
from pkgupdate.errors import PkgUpdateError


def delete_merged_branches(
    prefix: str,
    checkout: JobCheckout,
    in_use: Set[str],
    merged: Callable[[], Sequence[PullRequest]],
) -> Iterator[str]:
    """Delete the branches whose head the job made and the host merged. Yield each failure.

    in_use: the branches with an open pull request, which deleting them would close.
    merged: lists the job's merged pull requests.
    """
    try:
        tips = branches_on_origin(prefix)
        unused = tips.keys() - in_use - {checkout.base}
        merged_tips = {(request.branch, request.commit) for request in merged()} if unused else ()
    except PkgUpdateError as error:
        yield f"Merged branches were not deleted: {error.what}: {error.why}"
        return
    for name in sorted(unused):
        if (name, tips[name]) not in merged_tips:  # declined, or pushed to after the merge
            continue
        try:
            branch = RemoteBranch(name, checkout)
            if branch.commit == tips[name] and branch.is_sealed:
                branch.delete()
        except PkgUpdateError as error:
            yield f"The merged branch {name} was not deleted: {error.why}"
