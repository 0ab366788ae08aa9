"""Parse Kubernetes resource quantities."""

from typing import TYPE_CHECKING

from pkgupdate.util.regex import regex

if TYPE_CHECKING:
    from fractions import Fraction

_QUANTITY = regex(r"([+-]?(?:\d+\.?\d*|\.\d+))(?:([eE][+-]?\d+)|(m|u|n|k|[MGTPE]|[KMGTPE]i)?)\Z")
_DECIMAL = {"n": -9, "u": -6, "m": -3, "k": 3, "M": 6, "G": 9, "T": 12, "P": 15, "E": 18}
_BINARY = {"Ki": 10, "Mi": 20, "Gi": 30, "Ti": 40, "Pi": 50, "Ei": 60}
_LARGEST_EXPONENT = 100


def parse_quantity(value: object) -> Fraction | None:
    """Return the amount (`1000m` is 1, `1Gi` is 2^30), or None if the value is not a quantity."""
    if isinstance(value, bool) or not isinstance(value, str | int | float):
        return None
    match = _QUANTITY.match(str(value))
    if match is None:
        return None
    from fractions import Fraction  # few updates compare quantities

    number, exponent, suffix = match.groups()
    amount = Fraction(number)
    if suffix in _BINARY:
        return amount * (1 << _BINARY[suffix])
    power = int(exponent[1:]) if exponent else _DECIMAL.get(suffix, 0)
    if abs(power) > _LARGEST_EXPONENT:
        return None
    return amount * Fraction(10**power) if power >= 0 else amount / 10**-power
