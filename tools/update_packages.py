"""Update packages in a CI job. `action.yml` and the GitLab recipe in docs/ci.md run this."""

import sys

from pkgupdate.bot.main import main

if __name__ == "__main__":
    sys.exit(main())
