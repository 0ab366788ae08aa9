"""What hostile upstreams and packages are made of, each piece from a random generator."""

from random import Random

from tests.security.hostile_answer import damaged
from tests.security.hostile_repo import (
    EXEC,
    KPTFILE,
    SUBMODULE,
    Entry,
    Node,
    RawRepo,
    config_map,
    link,
)
from tests.security.hostile_world import PEARL
from tests.security.secret_spellings import secret_files
from tests.support.fuzzer import SEEDS, fuzz
from tests.support.hostile_trees import REFUSED, TAKEN

SECRET_FILES = sorted(secret_files(""))
PIECES = (
    "a", "web.yaml", "Kptfile", "..", ".", ".git", "\n", "\x1b[31m", "\u202e", "::error::x", " ",
    "-", "--help", "\\", "/", "~1", ".lock", "\udcff", "é", "@{", "^", "*", ":", "%n", "<b>", "`",
)  # fmt: skip


def odd_text(rng: Random) -> str:
    return "".join(rng.choices(PIECES, k=rng.randint(1, 5)))


def odd_tree(rng: Random) -> dict[str, Node]:
    """Some entries that no package should have."""
    files: dict[str, Node] = {}
    for _ in range(rng.randrange(4)):
        match rng.randrange(6):
            case 0:
                files |= rng.choice([node for node in TAKEN.values() if isinstance(node, dict)])
            case 1:
                files |= rng.choice([node for node, _ in REFUSED.values()])
            case 2:
                files[odd_text(rng)] = link(rng.choice(("/etc", "../..", odd_text(rng))))
            case 3:
                files[odd_text(rng)] = odd_tree(rng)
            case 4:
                files[odd_text(rng)] = Entry(rng.choice((EXEC, SUBMODULE, b"777")), b"x")
            case _:
                files[odd_text(rng)] = damaged(rng, config_map().encode())
    return files


def break_objects(rng: Random, up: RawRepo) -> None:
    path = rng.choice(sorted(path for path in up.path.glob("objects/??/*")))
    content = path.read_bytes()
    path.unlink()
    if rng.random() < 0.6:
        path.write_bytes(damaged(rng, content))


def add_refs(rng: Random, up: RawRepo) -> None:
    head = (up.path / "refs/heads/main").read_text().strip()
    blob = up.write("blob", b"no commit")
    tag = f"object {head}\ntype commit\ntag odd\ntagger {odd_text(rng)}\n\n{odd_text(rng)}\n"
    targets = [head, blob, "1" * 40, up.write("tag", tag.encode("utf-8", "surrogateescape"))]
    for _ in range(20):
        deeper = f"object {targets[-1]}\ntype tag\ntag deep\ntagger t <t> 0 +0000\n\nx\n"
        targets.append(up.write("tag", deeper.encode()))
    names = [odd_text(rng) for _ in range(rng.choice((3, 30, 3_000)))]
    lines = [f"{rng.choice(targets)} refs/{rng.choice(('heads', 'tags'))}/{n}\n" for n in names]
    lines += [f"{rng.choice(targets)} refs/tags/odd\n", f"{targets[-1]} refs/tags/deep\n"]
    (up.path / "packed-refs").write_text("".join(lines), "utf-8", "surrogateescape")
    if rng.random() < 0.3:
        (up.path / "HEAD").write_text(rng.choice(("ref: refs/heads/none\n", f"{blob}\n", "x")))


def add_commit(rng: Random, up: RawRepo) -> None:
    """A commit with odd headers at the tip of the branch."""
    head = (up.path / "refs/heads/main").read_text().strip()
    tree = up.write("tree", b"")
    who = f"{odd_text(rng)} <{odd_text(rng)}> {rng.choice(('0', '-1', '9' * 30, 'x'))} +9999"
    lines = [f"tree {tree}", f"parent {rng.choice((head, '1' * 40))}", f"author {who}"]
    lines += [f"committer {who}", f"encoding {odd_text(rng)}", f"{odd_text(rng)}", ""]
    rng.shuffle(lines) if rng.random() < 0.2 else None
    text = "\n".join([*lines, odd_text(rng) * rng.choice((1, 10_000))])
    commit = up.write("commit", text.encode("utf-8", "surrogateescape"))
    (up.path / "refs/heads/main").write_text(commit + "\n")


def package(rng: Random) -> tuple[dict[str, bytes], dict[str, bytes], dict[str, bytes]]:
    """Files of the original, upstream and local."""
    sides: tuple[dict[str, bytes], ...] = ({}, {}, {})
    names = ["Kptfile", "pkgupdate.yaml", ".krmignore", "a.yaml", "b.yaml", "sub/Kptfile", "c.json"]
    for name in ["Kptfile", *rng.sample(names[1:], rng.randint(1, 5))]:
        seed = rng.choice(OWN_SEEDS.get(name.rpartition("/")[2], SEEDS))
        for _ in range(rng.choice((0, 0, 1, 2) if "Kptfile" in name else (0, 1, 2, 3))):
            seed = fuzz.mutate(seed, rng.getrandbits(32))
        texts = seed.split(fuzz.SEPARATOR.encode())
        for side, text in zip(sides, (texts * 3)[:3], strict=True):
            side[name] = text
    names = rng.sample(SECRET_FILES, 3)
    for side, end in zip(sides, ("one", "two", "own"), strict=True):
        texts_of = secret_files(PEARL + end)
        side.update((f"secret-{name}", texts_of[name].encode()) for name in names)
    return sides[0], sides[1], sides[2]


POLICY = b"apiVersion: pkgupdate.dev/v1alpha1\nkind: UpdatePolicy\nmetadata:\n  name: p\n"
OWN_SEEDS = {
    "Kptfile": [
        KPTFILE.encode(),
        f"{KPTFILE}pipeline:\n  mutators:\n  - image: f:v1\n    configMap:\n      a: b\n".encode(),
        f"{KPTFILE}upstream:\n  type: git\n  git: {{repo: /x, directory: /, ref: v1}}\n".encode(),
    ],
    "pkgupdate.yaml": [
        POLICY + b"onConflict: local\nprotect:\n- resource: '*'\n  path: metadata.**\n",
        POLICY + b"schema:\n- resource: '*/*'\n  path: '**.items'\n  keys: [name]\n",
        POLICY + b"strategy: copy-merge\nscope:\n- resource: '*/ConfigMap/*'\n  path: data\n",
        POLICY + b"rules:\n- when: path.contains('a')\n  then: local\n",
    ],
    ".krmignore": [b"*.yaml\n!a.yaml\n/sub/\n", b"**/a**/**b\n[a-\n\\\n"],
}
