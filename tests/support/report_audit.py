"""Judge a JSON report by the files before and after an update, without any of pkgupdate's code.

    python -m tests.support.report_audit BEFORE AFTER REPORT.json

A resource is reduced to its leaves: each scalar with the map keys that lead to it. Positions in
lists are left out, so the comparison needs no opinion on which items correspond.
"""

import json
import re
import sys
from collections import Counter, defaultdict
from pathlib import Path

import yaml

SEGMENT = re.compile(r'\["((?:[^"\\]|\\.)*)"\]|\[(?:"(?:[^"\\]|\\.)*"|[^\]])*\]|([^.\[]+)')
BOOKKEEPING = re.compile(r"pkgupdate\.dev/.*|internal\.kpt\.dev/.*")
HIDDEN = "(hidden"


def read_folder(folder):
    paths = (path for path in Path(folder).rglob("*") if path.is_file())
    return {str(path.relative_to(folder)): path.read_bytes() for path in paths}


def leaves(value, keys=()):
    if isinstance(value, dict):
        for key, child in value.items():
            # kpt's fetch writes `kpt-pkg` into Config Connector's blueprint annotation.
            if not BOOKKEEPING.fullmatch(key) and child != "kpt-pkg":
                yield from leaves(child, (*keys, key))
    elif isinstance(value, list):
        for item in value:
            yield from leaves(item, keys)
    else:
        text = value if isinstance(value, str) else json.dumps(value)
        yield keys, {"null": "", "~": "", "True": "true", "False": "false"}.get(text, text)


def resources(files):
    """Return the leaves of each resource, by file and id. Other files are one leaf."""
    found = defaultdict(Counter)
    for path, content in files.items():
        if not path.endswith((".yaml", ".yml", "Kptfile", ".policy")):
            found[path, ""][(), content] += 1
            continue
        for document in filter(None, yaml.load_all(content, yaml.BaseLoader)):
            if path.endswith("Kptfile"):
                document = {key: value for key, value in document.items() if "upstream" not in key}
            found[path, resource_id(document)].update(leaves(document))
    return found


def resource_id(document):
    if not isinstance(document, dict) or "kind" not in document:
        return ""
    metadata = document.get("metadata") or {}
    group = document.get("apiVersion", "").rpartition("/")[0]
    parts = group, document["kind"], metadata.get("namespace"), metadata.get("name")
    return "/".join(filter(None, parts))


def keys_of(path):
    return tuple(
        json.loads(f'"{quoted}"') if quoted else plain
        for quoted, plain in SEGMENT.findall(path)
        if quoted or plain
    )


def successor(place, decisions):
    """Return the file and id that the report gives a resource after the update."""
    (file, resource), parts = place, place[1].split("/")
    for decision in decisions:
        if decision["file"] != place[0] or decision["resource"] not in ("", resource):
            continue
        file = decision.get("newPath", file)
        if decision["path"] == "metadata.name" and decision["result"]:
            parts[-1] = str(decision["result"])
        elif decision["path"] == "metadata.namespace" and decision["result"] != decision["local"]:
            start = -2 if decision["local"] else -1
            parts[start:-1] = filter(None, [decision["result"]])
        elif decision["path"] == "kind" and decision["local"] in parts:
            parts[parts.index(decision["local"])] = decision["result"]
        elif decision["path"] == "apiVersion" and "/" in decision["local"]:
            parts[0] = decision["result"].rpartition("/")[0]
    return file, "/".join(filter(None, parts))


def audit(before, after, report):
    """Return a sentence for each change that the report lacks, and each of its false results."""
    listed = {file["path"] for file in report["files"]}
    changed = {path for path in before.keys() | after.keys() if before.get(path) != after.get(path)}
    problems = [f"{path}: `files` is wrong" for path in listed ^ changed]
    decisions = [
        d for d in report["decisions"] if d["subject"] in ("value", "resource", "file", "lines")
    ]
    decisions = [d for d in decisions if "check" not in d and len(d["absent"]) < 4]
    old, new = resources(before), resources(after)
    pairs = {place: successor(place, decisions) for place in old}
    pairs |= {place: place for place in new.keys() - {*pairs.values(), *old}}
    for place, later in pairs.items():
        own = [d for d in decisions if d["file"] == place[0] and d["resource"] in ("", place[1])]
        if place[0].endswith("Kptfile"):
            own = [d for d in decisions if d["file"] == place[0]]
        found = [*unreported(old.get(place), new.get(later), own)]
        found += false_results(old.get(place), new.get(later), own)
        problems += (f"{' '.join(place)}: {problem}" for problem in found)
    known = {resource for _, resource in (*old, *new)} | {""}
    unknown = (d for d in decisions if d["kind"] == "applied" and d["resource"] not in known)
    problems += (f"no such resource: {d['message']}" for d in unknown if "Kptfile" not in d["file"])
    return problems


def unreported(old, new, decisions):
    if old is None or new is None:
        side = "local" if old is None else "result"
        wholes = (d for d in decisions if not d["path"] and d["kind"] in ("applied", "collision"))
        if not any(side in d["absent"] for d in wholes):
            yield f"{'added' if old is None else 'removed'} without a decision"
        return
    changing = [d for d in decisions if d["kind"] in ("applied", "collision")]
    for side, difference in (("local", old - new), ("result", new - old)):
        for leaf in difference:
            if not any(describes(decision, side, leaf) for decision in changing):
                yield f"no decision has the {side} value {leaf}"


def describes(decision, side, leaf):
    keys = keys_of(decision.get("text", decision["path"]))
    if decision["subject"] != "value" or "text" in decision:  # it has hashes, or parts of a text
        return leaf[0][: len(keys)] == keys and decision["note"] != "layout"
    if side in decision["absent"]:
        return False
    reported = dict.fromkeys(leaves(decision[side], keys))
    return leaf in reported or any(k == leaf[0] and HIDDEN in text for k, text in reported)


def false_results(old, new, decisions):
    for decision in decisions:
        if not decision["path"]:
            is_own = decision["resource"] or not (old and new)
            if is_own and ("result" in decision["absent"]) != (new is None):
                yield f"false: {decision['message']}"
        elif decision["subject"] == "value" and "text" not in decision:
            keys = keys_of(decision["path"])
            for side, real in (("local", old or {}), ("result", new or {})):
                if side in decision["absent"]:
                    is_in_list = re.search(r'\[[^"]', decision["path"])
                    is_true = is_in_list or not any(k[: len(keys)] == keys for k, _ in real)
                else:
                    reported = leaves(decision[side], keys)
                    is_true = all(leaf in real or HIDDEN in leaf[1] for leaf in reported)
                if not is_true:
                    yield f"false {side}: {decision['message']}"


if __name__ == "__main__":
    folders = map(read_folder, sys.argv[1:3])
    print(*audit(*folders, json.loads(Path(sys.argv[3]).read_text())), sep="\n")
