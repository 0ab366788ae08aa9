"""Mutation tests: break one rule at a time and check that a test fails.

Usage: python tools/mutations.py [--verbose] [--processes N] [WORD ...]

WORDs select files by path. Each mutation runs its tests in a copy of the working tree. The run
fails if over 5% of mutations survive, or if a source text does not occur exactly once.
"""

import argparse
import os
import re
import shutil
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from importlib.machinery import SourceFileLoader
from multiprocessing import get_context
from pathlib import Path
from types import CodeType
from typing import NamedTuple

import hypothesis  # noqa: F401  (once for all runs, as pytest)
import pytest

ROOT = Path(__file__).parents[1]
WANTED = 0.95
COPIED = ("pkgupdate", "tests", "testdata", "docs", "tools", "README.md", "pyproject.toml")
# Without the tests of how long something takes, and of what the source says: no mutation here is
# about these.
OPTIONS = ("-x", "-q", "-p", "no:cacheprovider", "--hypothesis-seed=0", "--full")
OPTIONS += ("-k", "not work_is_linear and not need_a_fallback_writer and not only_the_judge")

MERGE = (
    "tests/merge/match/test_lists.py tests/merge/test_cases.py tests/merge/test_merge_rules_page.py"
)
JUDGE = "tests/merge/test_three_way.py tests/merge/test_judge.py tests/merge/test_policy.py"
MATCH = (
    "tests/package/match/test_resources.py tests/package/combine/test_resources.py"
    " tests/package/test_cases.py"
)
JOURNAL = "tests/journal/test_journal.py"
SPLICE = "tests/document/test_edits.py tests/document/test_properties.py tests/merge/test_cases.py"
TEMPLATES = "tests/package/test_templates.py"
CONFINED = "tests/builds/test_confinement.py"
SERVERS = "tests/upstream/test_upstream_failures.py tests/upstream/test_upstream_settings.py"
VERDICT = "tests/verdict/test_guards.py"
VERSIONS = "tests/planning/test_version_guards.py"
SETUP = "tests/onboarding/test_kept_jobs.py"
RECONCILE = "tests/bot/test_reconcile_guards.py"
BRANCHES = "tests/bot/test_branch_guards.py"

# (file, tests): (old text, new text), …
TABLE: dict[tuple[str, str], tuple[tuple[str, str], ...]] = {
    ("merge/three_way.py", JUDGE): (
        ('Rule.DELETE_EDIT, "local"', 'Rule.DELETE_EDIT, "upstream"'),
        ('Rule.EDIT_DELETE, "local"', 'Rule.EDIT_DELETE, "upstream"'),
        ('Rule.EDIT_EDIT, "upstream"', 'Rule.EDIT_EDIT, "local"'),
        ('Rule.LOCAL_ONLY, "local"', 'Rule.LOCAL_ONLY, "upstream"'),
        ("return a is not b", "return True"),
    ),
    ("merge/judge.py", JUDGE): (
        ('if kind is Kind.APPLIED and choice == "local":', "if False:"),
        ("if is_leaf or not policy.scope_below(*where):", "if is_leaf:"),
        ("in (Kind.APPLIED, Kind.COLLISION)", "in (Kind.APPLIED,)"),
        ("on_conflict is OnConflict.UPSTREAM", "on_conflict is OnConflict.LOCAL"),
        ('winner == "local" and (is_deleted_locally or is_from_setters)', "False"),
        ("Allowed.NOTHING or deletes_protected_part", "Allowed.NOTHING"),
        ("if policy.protected and not is_leaf and", "if False and"),
    ),
    ("matching/thresholds.py", f"{MERGE} {MATCH}"): (
        ("SIMILAR_ITEM: Final = 0.5", "SIMILAR_ITEM: Final = 0.2"),
        ("SIMILAR_ITEM: Final = 0.5", "SIMILAR_ITEM: Final = 0.8"),
        ("LONE_ITEM: Final = 0.25", "LONE_ITEM: Final = 0.5"),
        ("FIELD_SCORE: Final = 0.25", "FIELD_SCORE: Final = 0.0"),
        ("WEIGHT: Final = 0.5", "WEIGHT: Final = 1.0"),
        ("PREFIX_SCORE: Final = 0.75", "PREFIX_SCORE: Final = 0.0"),
        ("NAMESAKE: Final = 0.5", "NAMESAKE: Final = 0.2"),
        ("UNNAMED: Final = 0.8", "UNNAMED: Final = 0.6"),
        ("CONTENT: Final = 0.6", "CONTENT: Final = 0.3"),
        ("CONTENT: Final = 0.6", "CONTENT: Final = 0.9"),
        ("MARGIN: Final = 0.1", "MARGIN: Final = -1.0"),
    ),
    ("matching/engine.py", "tests/matching"): (
        ("len(old) == len(new) == 1", "len(old) == len(new)"),
        ("olds[old] == news[new] == 1", "olds[old] == 1"),
    ),
    ("merge/match/positional.py", MERGE): (
        ("counts[old[x]] == 2", "True"),
        ("or not any(", "or True or any("),
    ),
    ("merge/match/inferred_keys.py", MERGE): (
        ("if field in subjects and distinguishes:", "if False:"),
        ("if len(a[value] + b[value]) > 2", "if False"),
        ("old <= new or old >= new", "old <= new"),
    ),
    ("merge/match/same_item.py", f"{MERGE} tests/merge/rules/test_renamed_keys.py"): (
        ("return {} if is_pair else rest", "return rest"),
        ("not is_edited\n", "True\n"),
    ),
    ("merge/match/item_names.py", MERGE): (("elif key in rule.defaults:", "elif False:"),),
    ("merge/match/lists.py", MERGE): (
        ("if has_distinctive_fields(rest) else None", ""),
        ("if len(found[-1]) < len(side):", "if False:"),
        ('if rule.kind == "set":', "if False:"),
        ('rule.kind == "atomic"', 'rule.kind == "never"'),
    ),
    ("merge/text/diff3.py", "tests/merge/text/test_diff3.py"): (
        ("inserts_at_end or not is_known", "inserts_at_end"),
        ("inserts_at_end and not edit.is_known", "inserts_at_end"),
        ("before.collides and region.collides", "False"),
    ),
    ("merge/match/order.py", MERGE): (("return above if wrong[above] == least else", "return"),),
    ("package/match/resources.py", MATCH): (
        ("near or [r for r in found if are_similar(old, r)]", "found"),
        (".run_passes(ADDITION_PASSES)", ".run_passes(NAME_PASSES)"),
    ),
    ("package/match/resource_passes.py", MATCH): (
        ('profile("retired_group"))', "())"),
        (", when=is_compatible", ""),
        ("a.kind == b.kind and a.is_named != b.is_named", "True"),
        ("or m.is_moved(old, new),", "or True,"),
    ),
    ("package/match/rename_evidence.py", MATCH): (
        ("not has_old and not had_new", "not has_old"),
        ("not has_old and not had_new", "not had_new"),
        ("if is_retired and any(", "if any("),
        (" - had_new.keys()", ""),
        ("namesakes_followed and", ""),
        ("and not _referrers_with_name({**had_new, **has_new}, names[1])", ""),
        ("and is_own", ""),
        (
            "if now and common_strings(user.key_strings, now.key_strings, old, new) is not None",
            "if now",
        ),
    ),
    ("matching/scores.py", MATCH): (
        ("if (one == old) != (new == best)", "if one == old and new != best"),
        ("if holders[f] <= (f in one) + (f in other)", "if True"),
        ("elif len(candidates) > 1:", "elif False:"),
    ),
    ("package/load/resource_index.py", MATCH): (
        ("and identity not in self._original_identities(resource.path)", ""),
        ("and not self._ignore.is_ignored(path)", ""),
        ("{resource.fetched_identity, resource.identity}", "{resource.identity}"),
    ),
    ("package/assemble/layout.py", MATCH): (
        ("while after + 1 in local_only:", "while False:"),
        ("(part.is_empty and index not in own)", "part.is_empty"),
        ("if upstream and all(part.is_empty for part in upstream.parts):", "if False:"),
    ),
    ("package/match/directories.py", "tests/package/combine/test_files.py"): (
        ("> MAJORITY * len(m.names)", ">= MAJORITY * len(m.names)"),
        ("parent_folders(paths) - parent_folders(self.other.paths)", "parent_folders(paths)"),
    ),
    ("package/combine/resources.py", "tests/package/load/test_normalize.py"): (
        (
            "is_unchanged(_up_to_metadata_end(original).part, _up_to_metadata_end(local).part)",
            "True",
        ),
        ("normalize_document_text(original_rest) != ", "False and "),
    ),
    ("document/write/splice.py", SPLICE): (
        ("if index or place is None or geometry.is_on_own_line(collection, 0):", "if index:"),
        ("if cut_off is not None:", "if False:"),
        ("or self.intent.is_anchor_removed(alias.target)", ""),
        ("if index + 1 < count:", "if False:"),
        ("if expectation.is_met_by_text(text)", "if True"),
        ("if not self.intent.is_overwritten(changes.collection):", "if True:"),
    ),
    ("journal/journal.py", JOURNAL): (
        ("if not _is_in_recorded_state(found[e.path], e)]", "if False]"),
        ("if not is_same_file_state(found, entry.after)]", "if False]"),
        ("done.pop()", "pass"),
        ("folder, ChangePurpose.UNDO,", "folder, ChangePurpose.UPDATE,"),
        ("check_write(change.path, change.after)", "pass"),
        ("folder.remove_empty_directory(parent)\n\n\ndef _roll_back", "pass\n\n\ndef _roll_back"),
        ("_roll_back(folder, state, record, done)", "pass"),
        ("create(_NEW, fd, 0o600)", "create(_NEW, fd, 0o644)"),
        (" and walked.id != record.id", ""),
        ("if walked and record.purpose is ChangePurpose.UPDATE:", "if False:"),
    ),
    ("journal/folder.py", JOURNAL): (
        (
            "(self.kind, self.content) == (other.kind, other.content)",
            "self.content == other.content",
        ),
    ),
    ("journal/state.py", JOURNAL): (("root = root.resolve()", "root = root.absolute()"),),
    ("merge/policy.py", "tests/merge/test_policy.py"): (
        ("for key, _ in end[0].pairs", "for key in ()"),
        ('file.startswith(self.directory + "/")', "file.startswith(self.directory)"),
        ('directory.startswith(self.directory + "/")', "directory.startswith(self.directory)"),
        ('.startswith(directory + "/")', ".startswith(directory)"),
    ),
    ("merge/policy.py", "tests/git/test_driver_line_merge.py"): (
        ('file = file.removeprefix(self.directory + "/")', "pass"),
    ),
    ("merge/policy.py", "tests/merge/text/test_keys.py"): (
        (r'str(content).replace("\\", "")', "str(content)"),
    ),
    ("operations/protect.py", "tests/settings/test_settings.py"): (
        ("if policy is None or target not in protected:", "if policy is None:"),
    ),
    (
        "planning/policy/protected_positions.py",
        "tests/planning/policy/test_protected_positions.py",
    ): (("(now is not None or key in new)", "now is not None"),),
    ("secrets/documents.py", "tests/security/test_secrets.py"): (
        ("_MAX_NESTING:\n                return self._label(text)", "_MAX_NESTING: return text"),
        ('step == "encryptedData"', "False"),
        ("value if isinstance(value, list) else [value]", "[value]"),
        ("isinstance(plain, str | int | float)", "isinstance(plain, str)"),
        (" and not segment.isdecimal()", ""),
    ),
    ("sources/url.py", "tests/sources/test_generators_and_urls.py"): (
        (
            "urlsplit(url)[:2] == urlsplit(first)[:2]",
            "urlsplit(url).hostname == urlsplit(first).hostname",
        ),
        ("if response.length:", "if False:"),
    ),
    ("sources/versions.py", "tests/sources/test_versions.py"): (
        ("compare_versions(found[-1], now) <= 0", "compare_versions(found[-1], now) == 0"),
    ),
    ("sources/base_file.py", "tests/sources/test_base_file.py"): (
        ("check_upstream_paths(frozenset(base.files))", "pass"),
    ),
    ("sources/content.py", "tests/sources/test_content.py"): (
        ("size += len(data)", "size = len(data)"),
    ),
    ("patch/strategic_merge.py", "tests/patch/test_strategic.py"): (
        ("if field.merge or deletions", "if field.merge"),
    ),
    ("git/driver/line_merge.py", "tests/git/test_driver_line_merge.py"): (
        ("<= ours | theirs", "<= ours + theirs"),
        ("count_duplicates(result) <= ours | theirs", "not count_duplicates(result)"),
    ),
    ("upstream/failures.py", SERVERS): (
        ("if failure.timed_out:", "if False:"),
        ("returned error: 40[13]", "returned error: 409"),
        ("_NOT_FOUND) and not _stderr_matches(failure, _NO_CONNECTION)", "_NO_CONNECTION)"),
        (
            '        "fetch-interrupted",\n        _INTERRUPTED,',
            '        "git-failed",\n        "x{99}",',
        ),
    ),
    ("builds/targets.py", CONFINED): (
        ("(self.after if self.is_new else self.before).is_unr", "self.after.is_unr"),
    ),
    ("sources/helm_effects.py", "tests/sources/test_helm_effects.py"): (
        ("in (_altered_value, _empty_value)", "in (_altered_value,)"),
        ("in (_altered_value, _empty_value)", "in (_empty_value,)"),
    ),
    ("document/template_tags.py", TEMPLATES): ((r"(?:end|else\b|elif\b)", r"(?:end|else\b)"),),
    ("document/write/template.py", TEMPLATES): (("and may_have_lost_conditional:", "and False:"),),
    ("builds/kustomize.py", CONFINED): (
        ("sanitize_program_output(cause, secrets)", "sanitize_program_output(cause)"),
        (
            "BuildOutput(error=_error_message(output.error, inputs)) if output.error else output",
            "output",
        ),
        ('"REQUEST_METHOD": "GET",', ""),
        ('**dict.fromkeys(("SSL_CERT_FILE", "SSL_CERT_DIR"), os.devnull),', ""),
    ),
    ("planning/versions/choice.py", VERSIONS): (
        ("(dates, patches, seconds)", "(dates, patches, 0)"),
        ("(dates, candidates, seconds)", "(dates, candidates, 0)"),
    ),
    ("planning/record.py", VERDICT): (("sorted(union(steps), key", "sorted(last(steps), key"),),
    ("onboarding/jobs.py", SETUP): (("own or unread or path in existing", "own or unread"),),
    ("bot/reconcile.py", RECONCILE): (
        (" or (is_edited and not present)", ""),
        (" and before.holds >= target.record.holds", ""),
    ),
    ("bot/branches.py", BRANCHES): (
        ('f"--force-with-lease={self._ref}:{self.commit}"', '"--force"'),
        (" and self._base != self._name", ""),
    ),
}


class Mutation(NamedTuple):
    """One text of a file replaced by another, and the tests that should notice."""

    file: str
    tests: str
    old: str
    new: str


def run(mutation: Mutation) -> tuple[int, str]:
    """Run the tests with the mutation, in a process of its own; pytest's exit code and words."""
    context = get_context("fork")
    receiver, sender = context.Pipe(duplex=False)
    process = context.Process(target=lambda: sender.send(_run_here(mutation)))
    process.start()
    code, words = receiver.recv()
    process.join()
    return code, words


def _run_here(mutation: Mutation) -> tuple[int, str]:
    get_code = SourceFileLoader.get_code

    def changed(self: SourceFileLoader, fullname: str) -> CodeType | None:
        if not mutation.old or not self.path.endswith(f"/pkgupdate/{mutation.file}"):
            return get_code(self, fullname)
        text = Path(self.path).read_text()
        if text.count(mutation.old) != 1:
            raise SystemExit(f"{text.count(mutation.old)} times: {mutation.old}")
        return self.source_to_code(text.replace(mutation.old, mutation.new), self.path)

    SourceFileLoader.get_code = changed  # type: ignore[method-assign]
    sys.path.insert(0, str(Path.cwd()))
    with tempfile.TemporaryFile("w+") as file:
        os.dup2(file.fileno(), 1)
        os.dup2(file.fileno(), 2)
        try:
            code = int(pytest.main([*OPTIONS, *mutation.tests.split()]))
        except SystemExit as error:
            code, misfit = 2, str(error)
            return code, misfit
        sys.stdout.flush()
        file.seek(0)
        return code, file.read()


def main() -> int:
    """Run them all; 1 if too many are not noticed, or one does not fit."""
    parser = argparse.ArgumentParser()
    parser.add_argument("words", nargs="*")
    parser.add_argument("--verbose", action="store_true", help="say which test noticed")
    parser.add_argument("--processes", type=int, default=os.cpu_count() or 1)
    options = parser.parse_args()
    mutations = [
        Mutation(file, tests, old, new)
        for (file, tests), texts in TABLE.items()
        for old, new in texts
        if not options.words or any(word in file for word in options.words)
    ]
    # Tests that fail anyway would notice everything.
    suites = list({m.tests: m._replace(old="") for m in mutations}.values())
    noticed = misfits = 0
    with tempfile.TemporaryDirectory() as place:
        for name in COPIED:  # with their compiled files
            (shutil.copytree if (ROOT / name).is_dir() else shutil.copy2)(
                ROOT / name, Path(place, name)
            )
        os.chdir(place)
        with ThreadPoolExecutor(options.processes) as pool:
            for suite, (code, words) in zip(suites, pool.map(run, suites), strict=True):
                if code:
                    print(f"fails without any mutation: {suite.tests}\n{words[-3000:]}")
                    pool.shutdown(cancel_futures=True)
                    return 1
            for mutation, (code, words) in zip(mutations, pool.map(run, mutations), strict=True):
                if code not in (0, 1):
                    misfits += 1
                    print(f"does not fit: {mutation.file}: {words[-500:]}", flush=True)
                elif code:
                    noticed += 1
                    first = re.search(r"^FAILED (\S+)", words, re.MULTILINE)
                    if options.verbose:
                        print(
                            f"{mutation.file}: {mutation.old!r}: {first and first[1]}", flush=True
                        )
                else:
                    what = f"{mutation.old!r} -> {mutation.new!r}"
                    print(f"not noticed: {mutation.file}: {what}", flush=True)
    print(f"{noticed} of {len(mutations) - misfits} noticed, {misfits} do not fit")
    return int(bool(misfits) or noticed < WANTED * len(mutations))


if __name__ == "__main__":
    sys.exit(main())
