from tests.support.command_fixtures import fork, isolated_home, run  # noqa: F401
