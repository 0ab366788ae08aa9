"""What `--format details` would have printed, for tests that assert an absence.

The default report leaves changes out, and an update that was written cannot be repeated.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from unittest.mock import patch

from pkgupdate.report import several, short_text
from pkgupdate.report.report import Report
from pkgupdate.report.text import render_text


@contextmanager
def summarized_reports() -> Iterator[list[Report]]:
    """Collect the reports that are printed in the default format."""
    reports: list[Report] = []

    def recording(render):
        def call(report, *arguments, **options):
            reports.append(report)
            return render(report, *arguments, **options)

        return call

    with (
        patch.object(short_text, "render_short_text", recording(short_text.render_short_text)),
        patch.object(several, "render_short_body", recording(several.render_short_body)),
    ):
        yield reports


def details_of(reports) -> str:
    return "".join(map(render_text, reports))
