"""Ask Flux's own libraries what they make of a repository. The program is in `flux-judge/`.

`python -m tests.support.flux_judge` builds it with Go. Only tests marked `full` use it.
"""

import hashlib
import json
import os
import subprocess
from pathlib import Path

import pytest

from tests.support import conda_programs

SOURCE = Path(__file__).with_name("flux-judge")


def _program():
    contents = (file.read_bytes() for file in sorted(SOURCE.iterdir()))
    digest = hashlib.sha256(b"".join(contents)).hexdigest()[:16]
    return conda_programs.CACHE.parent / f"flux-judge-{digest}"


def build():
    if not _program().exists():
        command = ["go", "build", "-buildvcs=false", "-o", _program()]
        variables = os.environ | {"CGO_ENABLED": "0"}
        _program().parent.mkdir(parents=True, exist_ok=True)
        subprocess.run(command, cwd=SOURCE, env=variables, check=True)


class Judge:
    def __init__(self, process):
        self._process = process

    def ask(self, **request):
        """See `request` and `answer` in main.go."""
        print(json.dumps(request, default=str), file=self._process.stdin, flush=True)
        return json.loads(self._process.stdout.readline())

    def reconcile(self, repository, root, ignore=""):
        """Build a Kustomization and all that it deploys, and return each one's answer by name.

        Each is applied once, and can read the ConfigMaps and Secrets of those before it.
        An answer also has its `request`, to ask again after a change of the repository.
        """
        answers, cluster, pending = {}, [], [root]
        while pending:
            deployer = pending.pop(0)
            request = {"ignore": ignore, "kustomization": deployer, "cluster": [*cluster]}
            answer = self.ask(repository=repository, **request)
            answers[deployer["metadata"]["name"]] = answer | {"request": request}
            cluster += answer["deployed"] or []
            for resource in answer["deployed"] or []:
                if resource["kind"] == "GitRepository":
                    ignore = resource["spec"].get("ignore", "")
                is_deployer = resource["apiVersion"].startswith("kustomize.toolkit.fluxcd.io/")
                if is_deployer and resource["metadata"]["name"] not in answers:
                    pending.append(resource)
        return answers


@pytest.fixture(scope="module")
def judge(processes):
    if not _program().exists():
        pytest.skip("the judge is not built: run `python -m tests.support.flux_judge`")
    variables = os.environ | {"GOGC": "100"}  # it lives long
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
    with subprocess.Popen([_program()], text=True, env=variables, **pipes) as process:
        yield Judge(process)


if __name__ == "__main__":
    build()
