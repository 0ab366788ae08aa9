"""What can become of a package's update, in a job or in a fleet."""

from enum import StrEnum
from typing import Final

BLOCKED: Final = "blocked"
"""What people read instead of `merging` if a check has failed or waits for a person."""


class UpdateState(StrEnum):
    """The state of a package's update. The values are part of a fleet's JSON report."""

    FAILED = "failed"
    REFUSED = "to be decided"
    """The policy refuses the update, because of a collision or a warning."""
    TAKEN_OVER = "taken over"
    """A person has pushed to the branch; it is left alone."""
    PLANNED = "to hand in"
    HANDED_IN = "handed in"
    IN_REVIEW = "in review"
    """An earlier run submitted the same update."""
    WAITING = "waiting"
    """It waits for an earlier wave, its parent package or a concurrent run."""
    CURRENT = "up to date"
    MERGING = "merging"
    """The host merges it when the required checks pass."""
    MERGED = "merged"
    DECLINED = "declined"
    """Its pull request was closed without a merge."""
    HELD_BACK = "held back"
    """A newer version exists, but is too young or outside the range."""
    AVAILABLE = "available"
    """The job only reports."""
    PUSHED = "pushed"
    """The job opens no pull requests."""
