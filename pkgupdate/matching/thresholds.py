"""Every threshold, weight and work limit of matching. Similarities range from 0 to 1."""

from typing import Final

MAJORITY: Final = 0.5  # the share meant wherever a heuristic asks for "half" or "most"

# List items
SIMILAR_ITEM: Final = 0.5  # an item counts as an edit of another
SIMILAR_LONE_ITEM: Final = 0.25  # the same for the only item between two matched neighbours
SIMILAR_MOVED_ITEM: Final = 0.75  # the same for an item that also changed its position
RIVAL_DISTANCE: Final = 2  # every rival must be this many times as different as the match
CHANGED_FIELD_SCORE: Final = 0.25  # the least that a field present in both maps scores
SAME_TAG_SCORE: Final = 0.25  # two different numbers, booleans or values with one tag
SAME_PREFIX_SCORE: Final = 0.75  # `--key=a` and `--key=b`, or `org/action@v1` and `@v2`
RENAMED_WEIGHT: Final = 0.5  # scales the score of two maps whose names differ
MIN_STRING_SCORE: Final = 0.25  # strings that cannot reach this score 0
SHORT_STRING: Final = 60  # longer strings are compared by word, not by character

# Documents and files
SIMILAR_CONTENT: Final = 0.6  # a resource, or a file of resources, counts as renamed
SIMILAR_LINES: Final = 0.5  # any other file counts as renamed, as in Git
SIMILAR_NAMESAKE: Final = 0.5  # two resources with one name count as one moved resource
SIMILAR_UNNAMED: Final = 0.8  # an unnamed resource counts as moved to a different file
SIMILAR_IN_PLACE: Final = 0.5  # a resource or container is the renamed one whose place it took
JOINED_LINES: Final = 0.8  # a file that gained this share of a deleted template may contain it
MARGIN: Final = 0.1  # the lead that the best candidate needs over the next
MIN_TYPO_LENGTH: Final = 6  # shorter words that differ by one letter are different words
MIN_ABBREVIATION: Final = 2  # letters of a directory name that can abbreviate a longer one

# Work limits: beyond them a pass proposes nothing, so items count as removed and added.
MAX_ITEM_PAIRS: Final = 2_500  # removed × added list items to score
MAX_SHARED_EDITS: Final = 25_000  # upstream × local items to search for a shared edit
MAX_RENAME_PAIRS: Final = 400  # removed × added keys or resources to compare without a hint
MAX_NAME_PAIRS: Final = 1_000_000  # removed × added resources whose names are compared
MAX_CANDIDATES: Final = 200  # documents or files to score, per version
MAX_WORK: Final = 10_000_000  # features to visit while scoring them
