"""Merge a properties, env, INI or TOML file by key."""

from pkgupdate.document.config_files import config_format_by_name
from pkgupdate.document.document import Document
from pkgupdate.document.values import MaybeValue
from pkgupdate.field_paths import Path
from pkgupdate.merge.decisions import Decision, Kind, Place, Rule
from pkgupdate.merge.duplicates import UNNAMED
from pkgupdate.merge.judge import Case, Verdict, pick_config_key_winner, pick_winner
from pkgupdate.merge.policy import OnConflict, Policy
from pkgupdate.merge.sides import Sides
from pkgupdate.merge.text.diff3 import merge_lines
from pkgupdate.merge.text.keys import KeyMerge, merge_keys
from pkgupdate.merge.three_way import Outcome
from pkgupdate.merge.walk import merge_documents
from pkgupdate.package.tree import fingerprint
from pkgupdate.schema import Schema
from pkgupdate.secrets.documents import hide_secrets


def merge_config_file(texts: Sides[str], file: Case, policy: Policy) -> KeyMerge | None:
    """Merge by key; return None if the file has to be merged by line or decided as a whole."""
    whole = pick_winner(Outcome(Kind.APPLIED, Rule.KEYS, "upstream"), policy, file)
    if whole.rule is not Rule.KEYS:
        return None

    def judge_key_outcome(outcome: Outcome, key: Path, values: Sides[MaybeValue]) -> Verdict:
        if outcome.kind is Kind.COLLISION:  # as in any text file; it may hold credentials
            outcome = outcome._replace(winner="local")
        return pick_config_key_winner(outcome, policy, Case(file.place, key, values=values))

    def merge_data(documents: Sides[Document | None], policy: Policy) -> list[Decision]:
        return merge_documents(documents, Place(""), Schema(is_known=False), policy)

    merged = merge_keys(
        texts, config_format_by_name(file.place.file), judge_key_outcome, merge_data
    )
    if merged is None:
        return None
    decisions = [decision._replace(is_secret=_is_secret(decision)) for decision in merged.decisions]
    decisions = [d._replace(note=UNNAMED) if d.check and d.is_secret else d for d in decisions]
    wants_markers = policy.conflict_markers and policy.on_conflict is OnConflict.RULES
    if wants_markers and any(d.is_unsettled for d in decisions) and merge_lines(*texts).collisions:
        return None
    if merged.text != texts.local and all(d.result == d.local for d in decisions):
        decisions.append(whole.decision(result=fingerprint(merged.text), note="comments or layout"))
    return KeyMerge(merged.text, decisions)


def _is_secret(decision: Decision) -> bool:
    """Check the file name, and the dotted key, which reports see only in segments."""
    key = ".".join(map(str, decision.path))
    return "secret" in decision.file.lower() or hide_secrets("value", (key,), {}) != "value"
