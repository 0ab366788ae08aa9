"""The renders of a walk's steps add up to those of one update."""

from pkgupdate.builds.charts.rendered_chart import RenderedChart, RenderedResource, net_renders


def step(switched_off, **versions):
    resources = (RenderedResource(f"{name}.yaml", name, *texts) for name, texts in versions.items())
    return [RenderedChart("", ("HelmRelease web",), tuple(resources), switched_off)]


def test_a_resource_goes_from_its_first_version_to_its_last():
    first = step(("c.yaml", "d.yaml"), a=("1", "2"), b=("", "1"))
    second = step((), a=("2", "3"), b=("1", ""))
    assert list(net_renders([first, second])) == step(("c.yaml", "d.yaml"), a=("1", "3"))
