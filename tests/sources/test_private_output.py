"""Which generated values are secrets, and which only look like one."""

import pytest

from pkgupdate.package.tree import FileKind, FileState
from pkgupdate.sources.private_output import generated_secrets
from tests.support.forks import config_map

RUNS = (
    {"WORD": "kq7Zx81pLm", "HEX": "5f1c09ab" * 5, "TIME": "2026-01-31T08:00:59Z"},
    {"WORD": "Vb30wYt6Rs", "HEX": "d41d8cd9" * 5, "TIME": "2026-01-31T08:01:00Z"},
)
SECRET = "apiVersion: v1\nkind: Secret\nmetadata: {name: db}\nstringData:\n  a: %s\n---\n"
ANNOTATED = "apiVersion: v1\nkind: Service\nmetadata:\n  name: web\n  annotations:\n    %s\n"
POD = "kind: Deployment\nspec:\n  template:\n    metadata:\n      annotations:\n        %s\n"
CERTIFICATE = "  ca: |\n    -----BEGIN CERTIFICATE-----\n    WORD\n    -----END CERTIFICATE-----\n"


def render(template, run):
    for name, value in run.items():
        template = template.replace(name, value)
    return {"a.yaml": FileState.whole(FileKind.FILE, template.encode())}


@pytest.mark.parametrize(
    ("template", "secrets"),
    [
        pytest.param(SECRET % "WORD", 1, id="password"),
        pytest.param(config_map(pepper="WORD"), 1, id="ordinary-name"),
        pytest.param(ANNOTATED % "example.com/peer: HEX", 1, id="token-in-annotation"),
        pytest.param(SECRET % "HEX" + POD % "checksum/db: HEX", 2, id="password-as-checksum"),
        pytest.param(POD % "checksum/db: HEX", 0, id="checksum"),
        pytest.param(POD % "nonce: WORD", 0, id="restart-annotation"),
        pytest.param(ANNOTATED % "rollme: WORD", 0, id="restart-annotation-elsewhere"),
        pytest.param(config_map(at="'TIME'"), 0, id="time"),
        pytest.param(config_map("job-WORD", job="job-WORD"), 0, id="name"),
        pytest.param(config_map(a="b") + CERTIFICATE, 0, id="certificate"),
    ],
)
def test_a_generated_value_is_a_secret_unless_it_is_known_to_be_public(template, secrets):
    first, second = (render(template, run) for run in RUNS)
    assert len(generated_secrets(first, second, first)) == secrets
