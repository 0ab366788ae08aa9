"""What the setting `onConflict` means, with and without someone to ask."""

from typing import NamedTuple

from pkgupdate.merge.policy import OnConflict


class CollisionHandling(NamedTuple):
    """What happens to a collision that no rule or answer decides.

    winner: whose value the merge takes. prompts: the user is asked about it.
    refuses: nothing is written.
    """

    winner: OnConflict
    prompts: bool = False
    refuses: bool = False


def collision_handling(on_conflict: str, *, can_prompt: bool) -> CollisionHandling:
    """Interpret the setting. Where nobody can be asked, `ask` means `fail`.

    With either, the merge still runs with the default rules, so that the collisions can be shown.
    """
    if on_conflict == "ask" and can_prompt:
        return CollisionHandling(OnConflict.RULES, prompts=True)
    if on_conflict in ("ask", "fail"):
        return CollisionHandling(OnConflict.RULES, refuses=True)
    return CollisionHandling(OnConflict(on_conflict))
