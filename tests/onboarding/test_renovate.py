"""Only Renovate's own `ignorePaths` keeps it away from a package."""

from types import SimpleNamespace

import pytest

from pkgupdate.onboarding.renovate import renovate_advice

PACKAGES = [SimpleNamespace(folder="prod/flux-system", files=["gotk.yaml"])]


@pytest.mark.integration
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize(
    ("config", "is_ignored"),
    [
        ('{"ignorePaths": ["prod/flux-system/gotk.yaml"]}', True),
        ("{$schema: 'https://a.example', ignorePaths: [/* it's ] */ 'prod/**',],}", True),
        ('{"ignorePaths": ["**/flux-system/**"]}', True),
        ('{"ignorePaths": ["**/gotk.yaml"]}', True),
        ('{"ignorePaths": ["flux-system/"]}', True),
        ('{"ignorePaths": ["**/system/**", "prod/*"]}', False),
        ('{"ignorePaths": [\n// "prod/**"\n]}', False),
        ('{"ignorePaths": [], "packageRules": [{"matchFileNames": ["prod/**"]}]}', False),
        ('{"npm": {"ignorePaths": ["prod/**"]}}', False),
    ],
)
def test_advice_is_given_unless_the_list_covers_the_package(tmp_path, config, is_ignored, encoding):
    (tmp_path / "renovate.json").write_text(config, encoding)
    assert (renovate_advice(tmp_path, PACKAGES) is None) == is_ignored


@pytest.mark.parametrize(
    ("config", "needs_advice"),
    [
        ('{"name": "a"}', False),
        ('{"renovate": {}}', True),
        ('{"renovate": {"ignorePaths": ["prod/**"]}}', False),
    ],
)
def test_package_json_counts_only_with_its_section(tmp_path, config, needs_advice):
    (tmp_path / "package.json").write_text(config)
    assert bool(renovate_advice(tmp_path, PACKAGES)) == needs_advice
