"""Only a chart that reads the clock waits between its two renders."""

import pytest

from pkgupdate.sources.helm_chart import calls_now


@pytest.mark.parametrize(
    ("template", "expected"),
    [
        ("at: {{ now | unixEpoch }}", True),
        ('at: {{ dateInZone "15:04:05" (now) "UTC" }}', True),
        ("year: {{\n  now.Year }}", True),
        ("# for now\nat: {{ .Values.now }} {{ $now }}", False),
        ('{{/* for now */}}{{ fail "it is now required" }}', False),
    ],
)
def test_only_a_call_of_now_counts(template, expected):
    assert calls_now(template) == expected
