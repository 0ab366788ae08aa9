"""The merge driver, which merges one file of two branches. It starts in `run.py`."""


def __getattr__(name: str) -> object:
    # Scripts call `pkgupdate.git.driver.main`. A hook that uses this folder need not load it.
    if name != "main":
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    from pkgupdate.git.driver.run import main

    return main
