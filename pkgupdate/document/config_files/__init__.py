"""Lossless parsing of properties, env, INI and TOML files. The parsers load on demand."""


def config_format_by_name(name: object) -> str:
    """Return the format that a file name or ConfigMap key implies, or an empty string."""
    base = name.rpartition("/")[2].lower() if isinstance(name, str) else ""
    _, dot, suffix = base.rpartition(".")
    if dot and suffix in ("properties", "env", "ini", "toml"):
        return suffix
    return "env" if base.startswith(".env.") and suffix not in ("yaml", "yml", "json") else ""
