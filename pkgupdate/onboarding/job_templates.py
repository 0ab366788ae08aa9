"""Fill in the jobs of `templates/`."""

import json
from collections.abc import Sequence
from importlib.resources import files
from string import Template
from typing import Final, NamedTuple

from pkgupdate.onboarding.gitlab.placement import Placement
from pkgupdate.util.lines import plain_lines


class Program(NamedTuple):
    """How CI installs a program. names: any of them in a job shows that it does.

    commands: what GitLab's job runs after it has installed the conda package.
    """

    action: str
    conda_package: str
    names: tuple[str, ...]
    commands: tuple[str, ...] = ()


# Actions are pinned by commit, since a tag can be moved and the job holds a write token.
PROGRAMS: Final = {
    "helm": Program(
        "azure/setup-helm@9bc31f4ebc9c6b171d7bfbaa5d006ae7abdb4310 # v5.0.1",
        "kubernetes-helm",
        ("helm",),
    ),
    "oras": Program(
        "oras-project/setup-oras@38de303aac69abb66f3e6255b7198bff35f323e3 # v2.0.0",
        "oras",
        ("oras",),
    ),
    # kustomize has no action from its makers, and `kubectl kustomize` builds as well.
    "kustomize": Program(
        "azure/setup-kubectl@829323503d1be3d00ca8346e5391ca0b07a9ab0d # v5.1.0",
        "kustomize",
        ("kustomize", "kubectl"),
    ),
}
HELM_DOWNLOADS: Final = "https://get.helm.sh"
_NO_PIPELINE: Final = Placement()


class _Template(Template):
    delimiter = "%"  # the jobs are full of `$`


def render_template(
    name: str,
    requirement: str,
    programs: Sequence[str],
    *,
    default_branch: str = "main",
    actions_server: str = "",
    placement: Placement = _NO_PIPELINE,
    helm_version: str | None = None,
    has_forked_chart: bool = False,
) -> str:
    """Return a job's text. A line that ends up empty is dropped."""
    known = dict(PROGRAMS)
    if helm_version:
        known["helm"] = _pinned_helm(helm_version)
    tools = [known[program] for program in programs]
    builders = [known[program] for program in _build_programs(programs, has_forked_chart)]

    def steps(needed: Sequence[Program]) -> str:
        return "\n".join(f"      - uses: {actions_server}{tool.action}" for tool in needed)

    def packages(needed: Sequence[Program]) -> str:
        return " ".join(["python=3.14", "pip", *(tool.conda_package for tool in needed)])

    def commands(needed: Sequence[Program]) -> str:
        return "\n".join(f"    - {command}" for tool in needed for command in tool.commands)

    rules = "".join(f"\n    - if: {condition}" for condition in placement.check_conditions)
    values = {
        "build_step": steps(builders),
        "check_packages": packages(builders),
        "check_commands": commands(builders),
        "program_commands": commands(tools),
        "requirement": requirement,
        "program_steps": steps(tools),
        "conda_packages": packages(tools),
        "stage": _scalar(placement.stage),
        "check_stage": _scalar(placement.check_stage),
        "default_branch": json.dumps(default_branch),
        "check_rules": rules and f"  rules:{rules}",
    }
    template = (files(__package__) / "templates" / name).read_text(encoding="utf-8")
    lines = ((line, _Template(line).substitute(values)) for line in plain_lines(template))
    return "".join(f"{filled}\n" for line, filled in lines if filled or not line)


def _build_programs(programs: Sequence[str], has_forked_chart: bool) -> list[str]:
    """Return those of the programs that the check needs. It fetches nothing, and only builds."""
    builders = ("helm", "kustomize") if has_forked_chart else ("kustomize",)
    return [program for program in programs if program in builders]


def _pinned_helm(version: str) -> Program:
    """Releases of Helm render differently, and conda-forge builds only some of them."""
    helm = PROGRAMS["helm"]
    archive = f"helm-{version}-$helm_platform.tar.gz"
    return helm._replace(
        action=f"{helm.action}\n        with: {{version: {version}}}",
        conda_package="curl",
        commands=(
            "helm_platform=linux-$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')",
            f"helm_archive={archive}",
            "curl --fail --silent --show-error --location --output-dir /tmp/tools --remote-name-all"
            f' "{HELM_DOWNLOADS}/$helm_archive" "{HELM_DOWNLOADS}/$helm_archive.sha256sum"',
            'env -C /tmp/tools sha256sum --check "$helm_archive.sha256sum"',
            'tar -xzf "/tmp/tools/$helm_archive" -C /tmp/tools/bin --strip-components=1'
            ' "$helm_platform/helm"',
        ),
    )


def _scalar(stage: str) -> str:
    return stage if stage == _NO_PIPELINE.stage else json.dumps(stage)
