"""A schema and Hypothesis settings for tests of the merge."""

from hypothesis import HealthCheck, settings

from pkgupdate.schema import ListRule, Schema
from pkgupdate.schema.schema import Children
from tests.support.seeds import rounds

ATOMIC = Schema(lambda: Children({"l": Schema(shape="list", list_rule=ListRule("atomic"))}))
FAST = settings(
    max_examples=rounds(100, default=25),
    deadline=None,
    suppress_health_check=[HealthCheck.too_slow, HealthCheck.filter_too_much],
    database=None,
)
