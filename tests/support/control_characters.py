"""A package and a commit message full of control characters and CI commands."""

import json

from tests.security.hostile_repo import KPTFILE

EVIL = "\x1b[31m\x1b]0;title\x07\x9b2J\u202e\u2066\r\x08"
QUOTED = json.dumps(EVIL)
RESOURCE = f"""\
# {EVIL.translate({0x1B: None, 7: None, 0x9B: None, 8: None, 13: None})}
apiVersion: v1
kind: {QUOTED}
metadata:
  name: {QUOTED}
  namespace: {QUOTED}
  labels: {{? {QUOTED} : %s}}
data:
  {QUOTED}: "%s\\e[2J"
  text: "one\\ntwo\\e[1m %s\\n"
"""
SECRET = """\
apiVersion: v1
kind: Secret
metadata: {name: s}
stringData: {password: %s-hunter2} # was %s-hunter2
"""
MESSAGE = f"""\
Fixes #12 and GH-13 for @team <img src=x> `x` | https://jane:hunter2@example.com {EVIL}

::error::x
 ##[error]x {EVIL}
kind: Secret
data: [hunter2
"""


def commands(value: str) -> dict[str, str]:
    """Files whose names, texts and values are commands to a CI runner."""
    lines = [f"::error file=x::{value}", f"  ::set-output name=x::{value}", f"##[error]{value}"]
    return {
        "::warning::x.txt": "\n".join(["one", *lines, "three", ""]),
        "##[command]x.yaml": json.dumps(
            {
                "apiVersion": "v1",
                "kind": "ConfigMap",
                "metadata": {"name": "::notice::x"},
                "data": {
                    "::debug::x": lines[2],
                    "text": "\n".join(["", *lines, ""]),
                    "a": lines[0],
                },
            }
        ),
    }


def package(value: str) -> dict[str, str | dict[str, str]]:
    function = (
        f"pipeline:\n  mutators:\n  - image: {QUOTED}\n    configMap: {{{QUOTED}: {value}}}\n"
    )
    return {
        "Kptfile": KPTFILE + function,
        "evil.yaml": RESOURCE % (value, value, value),
        f"{EVIL}.txt": f"one\n{EVIL}{value}\nthree\n",
        "broken.yaml": f"a: [{EVIL}\n{value}",
        f"sub\n{EVIL}": {"x.yaml": RESOURCE % (value, value, value)},
        "secret.yaml": SECRET % (value, value),
        "settings.json": json.dumps({EVIL: value}) + "\n",
        **commands(value),
    }
