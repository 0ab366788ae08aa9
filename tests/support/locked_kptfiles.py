"""Kptfiles of one package at three versions."""

HEAD = "apiVersion: kpt.dev/v1\nkind: Kptfile\nmetadata:\n  name: shop\n"
TAIL = "info:\n  description: x\n"


def kptfile(ref: str, commit: str, *, repo: str = "https://example.com/c", extra: str = "") -> str:
    git = f"  git:\n    repo: {repo}\n    directory: /shop\n    ref: {ref} # pinned\n"
    follows = f"upstream:\n  type: git\n{git}{extra}"
    return f"{HEAD}{follows}upstreamLock:\n  type: git\n{git}    commit: {commit}\n{TAIL}"


OLD, OURS, THEIRS = (kptfile(f"v{n}", c * 40) for n, c in ((1, "a"), (2, "b"), (3, "c")))


def chart(version: str, kind: str = "helm") -> str:
    """Return the Kptfile of a source that is no Git folder. Its annotations come last."""
    tracking = {"type": kind, "source": "https://example.com/shop", "version": version}
    lines = (f"    pkgupdate.dev/{key}: {value}\n" for key, value in tracking.items())
    return f"{HEAD}  annotations:\n{''.join(lines)}    pkgupdate.dev/base: base-{version}\n"
