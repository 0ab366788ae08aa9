"""Comparisons of CRDs are cached, but a long run over many versions does not keep them all."""

import pytest

from pkgupdate.package.checks.routine.crd_schemas import compare_crds


def crd(version, size):
    padding = f"# {'x' * size}\n"
    return f"{padding}kind: CustomResourceDefinition\nspec:\n  versions:\n  - name: v{version}\n"


def is_first_comparison_kept(size):
    first = compare_crds(crd(0, size), crd(1, size))
    assert compare_crds(crd(0, size), crd(1, size)) is first
    for version in range(1, 7):
        compare_crds(crd(version, size), crd(version + 1, size))
    return compare_crds(crd(0, size), crd(1, size)) is first


@pytest.mark.integration
def test_the_cache_is_limited_by_size_and_not_by_entries():
    assert is_first_comparison_kept(size=1_000)
    assert not is_first_comparison_kept(size=1_000_000)
