"""What a render replaces among the reasons that the text of a chart's files gives."""

import pytest

from pkgupdate.builds.findings import BuildReport
from pkgupdate.merge.warnings import MergeWarning
from pkgupdate.planning.findings.rendered_charts import without_rendered_words

FILE = "templates/a.yaml"
WORDS = MergeWarning(
    "new-privileges", FILE, "", (), "a template with new sensitive lines (hostPID:)"
)
PARSED = WORDS._replace(message="host access (hostPID)")
CASES = {
    "some values are unknown": (WORDS, {}, True),
    "all values are known": (WORDS, {"rendered_templates": {FILE}}, False),
    "the render has the privilege": (WORDS, {"review_reasons": [PARSED]}, False),
    "the template is plain YAML": (PARSED, {"rendered_templates": {FILE}}, True),
    "it is the snapshot of a test": (PARSED, {"undeployed_files": {FILE}}, False),
}


@pytest.mark.parametrize(("reason", "facts", "stays"), CASES.values(), ids=CASES)
def test_a_reason_stays_unless_the_output_decides(reason, facts, stays):
    assert bool(without_rendered_words([reason], BuildReport([], **facts))) == stays
