"""Edits follow resources between a `kind: List` and separate documents."""

from itertools import product
from textwrap import indent

import pytest
import yaml

from tests.package.support import Files, collisions, merge, resource, texts


def version(form: str, mode: str, size: str) -> Files:
    web = resource("web", f"data:\n  mode: {mode}\n  run: |\n    - a\n\n    # b\n  size: {size}\n")
    cart = resource("cart")
    if form == "files":
        return {"web.yaml": web, "cart.yaml": cart}
    if form == "documents":
        return {"all.yaml": f"# Licence\n{web}---\n# the cart\n{cart}"}
    items = "# the cart\n".join("-" + indent(text, "  ")[1:] for text in (web, cart))
    if form == "kubectl":
        return {"all.yaml": f"# Licence\napiVersion: v1\nitems:\n{items}kind: List\n"}
    return {"all.yaml": f"# Licence\napiVersion: v1\nkind: List\nitems:\n{indent(items, '  ')}"}


def objects(files: Files) -> list[dict]:
    documents = (d for text in files.values() for d in yaml.safe_load_all(text) if d)
    return sorted((item for d in documents for item in d.get("items", [d])), key=str)


@pytest.mark.integration
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize("other", ["documents", "files"])
@pytest.mark.parametrize("listed", ["list", "kubectl"])
def test_edits_merge_between_a_list_and_separate_documents(
    listed: str, other: str, newline: str
) -> None:
    for forms in product((listed, other), repeat=3):
        values = (
            ("plain", "small"),
            ("safe", "small"),
            ("plain", "large # ours"),
            ("safe", "large # ours"),
        )
        *sides, expected = (
            {path: text.replace("\n", newline) for path, text in version(form, *pair).items()}
            for form, pair in zip((*forms, forms[2]), values, strict=True)
        )
        result = merge(*sides)
        merged = texts(sides[2], result)
        assert objects(merged) == objects(expected), forms
        assert not collisions(result) and "# ours" in "".join(merged.values())
        assert other == "files" or merged == expected, forms


def test_an_unedited_file_takes_upstreams_form() -> None:
    original, upstream = version("list", "a", "b"), version("documents", "c", "b")
    assert texts(original, merge(original, upstream, original)) == upstream


@pytest.mark.parametrize("line", ["# note\nitems:", "items: # note"])
def test_a_comment_on_the_list_survives_a_split(line: str) -> None:
    local = {"all.yaml": version("list", "a", "c")["all.yaml"].replace("items:", line)}
    merged = texts(local, merge(version("list", "a", "b"), version("files", "d", "b"), local))
    assert objects(merged) == objects(version("files", "d", "c"))
    assert "# note" in "".join(merged.values())


def test_a_new_list_arrives_whole_beside_a_local_namesake() -> None:
    original: Files = {"cart.yaml": resource("cart")}
    new = version("list", "a", "1")
    local = original | {"copy.yaml": resource("cart")}
    assert texts(local, merge(original, original | new, local)) == local | new
