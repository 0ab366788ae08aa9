"""Run `pkgupdate bot`. The action uses this script, which also works with earlier releases."""

import sys

from pkgupdate.bot.main import main

if __name__ == "__main__":
    sys.exit(main())
