"""Read and write durations, such as `30m`, `7 days` or `1h30m`."""

from typing import Final

from pkgupdate.util.regex import regex

_DAY: Final = 86400
_SPELLINGS: Final = {
    1: ("s", "sec", "secs", "second", "seconds"),
    60: ("m", "min", "mins", "minute", "minutes"),
    3600: ("h", "hr", "hrs", "hour", "hours"),
    _DAY: ("d", "day", "days"),
    7 * _DAY: ("w", "week", "weeks"),
    30 * _DAY: ("month", "months"),
}
_UNITS: Final = {unit: seconds for seconds, units in _SPELLINGS.items() for unit in units}
_BARE_NUMBER: Final = regex(r"[0-9]{1,9}")
_PART: Final = regex(r"([0-9]{1,9}) *([A-Za-z]+) *")
_LONGEST: Final = 1000 * 365 * _DAY  # so that a date this far ahead can still be printed
_EXPECTED: Final = "a duration such as 30m, 24h, 2d or 1 week"


def duration_seconds(text: str) -> int:
    """Parse a duration. A bare number counts seconds.

    Raises ValueError, whose message says what was expected.
    """
    text = text.strip()
    if _BARE_NUMBER.fullmatch(text):
        return int(text)
    parts = _PART.findall(text)
    if not parts or _PART.sub("", text):
        raise ValueError(_EXPECTED)
    seconds = sum(int(number) * _unit_seconds(unit) for number, unit in parts)
    if seconds > _LONGEST:
        raise ValueError(_EXPECTED)
    return seconds


def release_age_seconds(text: str) -> int:
    """Parse a minimum age. Other bots read a bare `3` as days, so it needs a unit."""
    seconds = duration_seconds(text)
    if seconds and text.strip().isdecimal():
        raise ValueError(f"a duration with a unit, such as {seconds}d")
    return seconds


def format_duration(seconds: int) -> str:
    """Write a duration in the largest unit, up to days, that keeps it exact."""
    if not seconds:
        return "0"
    unit = next(unit for unit in "dhms" if seconds % _UNITS[unit] == 0)
    return f"{seconds // _UNITS[unit]}{unit}"


def _unit_seconds(unit: str) -> int:
    if unit == "M":  # whoever means a month must not get a wait of one minute
        raise ValueError("a duration in minutes (m) or months, as M could mean either")
    if unit.lower() not in _UNITS:
        raise ValueError(_EXPECTED)
    return _UNITS[unit.lower()]


def unix_time(value: object) -> int:
    """Convert an ISO 8601 time; 0 if it is missing, which Go writes as the year 1."""
    from datetime import datetime

    try:
        return max(0, int(datetime.fromisoformat(str(value)).timestamp()))
    except ValueError, OverflowError:
        return 0
