from tests.support.command_fixtures import fork, isolated_home, run  # noqa: F401
from tests.support.copies import copies, source  # noqa: F401
