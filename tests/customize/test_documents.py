"""Rules edit the fields that they concern, and no other byte."""

import pytest

from pkgupdate.customize.documents import Customizer
from pkgupdate.customize.fields import mirrored_name
from pkgupdate.document.document import Document
from pkgupdate.settings.customization import Customization
from tests.support.customized_copy import config_map, deployment

MOVE = Customization({"lb": "platform"})
MIRROR = Customization(registries={"*": "m.io/{registry}"})
LABEL = Customization(labels={"team": "net"})


def customized(text: str, rules: Customization, path: str = "a.yaml") -> str:
    return Customizer(rules).customize_file(path, text.encode())[0].decode()


def resource(kind: str, body: str = "", metadata: str = "") -> str:
    return f"apiVersion: v1\nkind: {kind}\nmetadata:\n  name: x\n{metadata}{body}"


@pytest.mark.parametrize(
    "text",
    [
        "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: NS # ours\n",
        "apiVersion: v1\nkind: Secret\nmetadata: {name: lb, namespace: 'NS'}\n",
        '{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "lb", "namespace": "NS"}}\n',
        resource("RoleBinding", "subjects:\n- {name: lb, namespace: NS}\n- namespace: other\n"),
        resource("RoleBinding", "subjects:\n- name: system:serviceaccount:NS:lb\n"),
        resource("RoleBinding", "subjects:\n- name: system:serviceaccounts:NS\n"),
        resource("Webhook", 'webhooks:\n- clientConfig:\n    service:\n      namespace: "NS"\n'),
        resource("ServiceMonitor", "spec:\n  namespaceSelector:\n    matchNames: [NS, lb2]\n"),
        resource(
            "NetworkPolicy",
            "spec:\n  namespaceSelector:\n    matchLabels: {kubernetes.io/metadata.name: NS}\n"
            "    matchExpressions:\n    - {key: kubernetes.io/metadata.name, values: [NS]}\n"
            "    - {key: app, values: [lb]}\n",
        ),
        resource(
            "CustomResourceDefinition",
            "spec:\n  conversion: {webhook: {clientConfig: {service: {namespace: NS}}}}\n"
            "  versions: [{schema: {default: {namespace: lb}}}]\n",
            "  annotations:\n    cert-manager.io/inject-ca-from: NS/lb\n",
        ),
        resource("ConfigMap", "data:\n  namespace: lb\n", "  namespace: NS\n"),
        resource("Service", "spec:\n  selector: {namespace: lb}\n", "  namespace: NS\n"),
        resource("Pod", "spec:\n  ref: {namespace: *n}\n", "  namespace: &n NS\n"),
        resource("Pod", 'spec: "a\nkey: lb"\n', "  namespace: NS\n"),
        "apiVersion: v1\nkind: RoleList\nitems:\n- metadata:\n    name: a\n    namespace: NS\n",
    ],
)
def test_a_namespace_rule_changes_references_and_nothing_else(text: str) -> None:
    assert customized(text.replace("NS", "lb"), MOVE) == text.replace("NS", "platform")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("newline", ["\n", "\r\n"])
def test_encoding_and_line_ends_stay(encoding: str, newline: str) -> None:
    def saved(namespace: str, label: str) -> bytes:
        text = config_map("a", namespace).replace("data:\n  k", f"{label}data:\n  k")
        return f"# é\n{text}---\n{text}".replace("\n", newline).encode(encoding)

    rules = MOVE.overridden_by(LABEL)
    result, _ = Customizer(rules).customize_file("a.yaml", saved("lb", ""))
    assert result == saved("platform", "  labels:\n    team: net\n")


def test_an_empty_namespace_removes_the_field() -> None:
    result = customized(config_map("a"), Customization({"lb": ""}))
    assert result == config_map("a").replace("  namespace: lb\n", "")


@pytest.mark.parametrize("name", ["no", "123", "null"])
def test_a_namespace_that_looks_like_another_type_is_quoted(name: str) -> None:
    result = customized(config_map("a"), Customization({"lb": name}))
    assert Document(result).data["metadata"]["namespace"] == name


@pytest.mark.parametrize(
    "text",
    [
        resource(
            "A", "", "  namespace: lb\n  annotations: {config.kubernetes.io/local-config: y}\n"
        ),
        resource("A", "{{ if .x }}\nspec: [\n").replace("name: x", "namespace: lb"),
        "namespace: lb\n",
    ],
)
def test_function_configs_templates_and_plain_yaml_keep_their_namespace(text: str) -> None:
    assert customized(text, MOVE.overridden_by(LABEL)) == text


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("postgres", "m.io/docker.io/library/postgres"),
        ("quay.io/acme/web", "m.io/acme/web"),
        ("quay.io/acme-labs/web", "m.io/quay.io/acme-labs/web"),
        ("quay.io/acme/tool", "other.io/tool"),
        ("localhost:5000/web", "m.io/localhost-5000/web"),
        ("m.io/quay.io/web", "m.io/quay.io/web"),
        ("ghcr.io/a/b", "ghcr.io/a/b"),
    ],
)
def test_the_longest_prefix_wins_and_a_mirrored_name_stays(name: str, expected: str) -> None:
    rules = {
        "*": "m.io/{registry}",
        "quay.io/acme": "m.io/acme",
        "quay.io/acme/tool": "other.io/tool",
        "ghcr.io": "ghcr.io",
    }
    assert mirrored_name(name, rules) == expected


@pytest.mark.parametrize(
    "text",
    [
        deployment("a", "@quay.io/a/b:v1 # pinned"),
        resource("Pod", "spec:\n  args: [--image=@quay.io/a/b:v1, --url=https://a.io/b:c]\n"),
        resource("Pod", "spec:\n  env:\n  - value: @quay.io/a/b:v1\n"),
        resource("ConfigMap", "data:\n  pod: |\n    containers:\n    - image: @quay.io/a/b\n"),
        resource("Machine", "spec:\n  image: ubuntu\n  agent: {image: '@quay.io/a/b'}\n"),
        "image:\n  repository: @quay.io/a/b\n  tag: v1\nsource:\n  repository: a/b\n",
        "image:\n  registry: @quay.io\n  repository: a/b\nother: {registry: '', repository: a}\n",
    ],
)
def test_a_registry_rule_reaches_every_form_of_image(text: str) -> None:
    assert customized(text.replace("@", ""), MIRROR) == text.replace("@", "m.io/")


@pytest.mark.parametrize(
    "body",
    [
        "args: [--engine-image, '@lh/engine:v1', --image=@lh/ui:v1]",
        "args: [--model, 'lh/large:v1', --model=lh/large:v1, --image, lh/untagged]",
        "env:\n- {name: CSI_IMAGE, value: '@lh/csi:v1'}\n- {name: MODEL, value: 'lh/large:v1'}",
        "data: {RELATED_IMAGE_csi: '@lh/csi:v1', IMAGES_FOLDER: 'a/b:c'}",
    ],
)
def test_a_flag_or_variable_that_says_image_needs_no_registry(body: str) -> None:
    text = resource("Pod", f"{body}\n")
    assert customized(text.replace("@", ""), MIRROR) == text.replace("@", "m.io/docker.io/")


def test_a_kustomization_keeps_matching_its_images() -> None:
    text = "namespace: lb\nresources: [a.yaml]\nimages:\n- name: q.io/a\n  newName: q.io/b\n"
    rules = MIRROR.overridden_by(MOVE).overridden_by(LABEL)
    expected = text.replace("q.io", "m.io/q.io").replace(": lb", ": platform")
    assert customized(text, rules, "kustomization.yaml") == expected
    remote = text.replace("a.yaml", "'https://example.com/base'")
    assert customized(remote, MIRROR, "kustomization.yaml") == remote.replace(
        "q.io/b", "m.io/q.io/b"
    )


@pytest.mark.parametrize(
    "labels",
    ["", "  labels:\n", "  labels: {}\n", "  labels: {team: x}\n", "  labels: &l {a: b}\n"],
)
def test_a_label_reaches_metadata_and_never_a_selector(labels: str) -> None:
    selector = "*l" if "&" in labels else "{a: b}"
    text = resource("Service", f"spec:\n  selector: {selector}\n", labels)
    data = Document(customized(text, LABEL)).data
    assert data["metadata"]["labels"]["team"] == "net"
    assert data["spec"]["selector"] == {"a": "b"}
