"""Fields that the API server normalizes, as (type, field) pairs.

Schemas do not identify quantities or omitted zeros. The source is the Go types of Kubernetes 1.32:
`resource.Quantity`, and non-pointer `omitempty` fields.
"""

from typing import Final

from pkgupdate.patch.json_values import Data

QUANTITIES: Final = frozenset(
    {
        ("CSIStorageCapacity", "capacity"),
        ("CSIStorageCapacity", "maximumVolumeSize"),
        ("CapacityRequirements", "requests"),
        ("EmptyDirVolumeSource", "sizeLimit"),
        ("LimitRangeItem", "default"),
        ("LimitRangeItem", "defaultRequest"),
        ("LimitRangeItem", "max"),
        ("LimitRangeItem", "maxLimitRequestRatio"),
        ("LimitRangeItem", "min"),
        ("MetricTarget", "averageValue"),
        ("MetricTarget", "value"),
        ("Overhead", "podFixed"),
        ("PersistentVolumeSpec", "capacity"),
        ("PodSpec", "overhead"),
        ("ResourceFieldSelector", "divisor"),
        ("ResourceQuotaSpec", "hard"),
        ("ResourceRequirements", "limits"),
        ("ResourceRequirements", "requests"),
        ("VolumeResourceRequirements", "limits"),
        ("VolumeResourceRequirements", "requests"),
    }
)
"""Fields that hold one quantity, or a map of them."""

ZERO_IS_ABSENT: Final = frozenset(
    {
        ("Container", "stdin"),
        ("Container", "stdinOnce"),
        ("Container", "tty"),
        ("ContainerPort", "hostPort"),
        ("CustomResourceDefinitionSpec", "preserveUnknownFields"),
        ("CustomResourceDefinitionVersion", "deprecated"),
        ("DaemonSetSpec", "minReadySeconds"),
        ("DeploymentSpec", "minReadySeconds"),
        ("DeploymentSpec", "paused"),
        ("NFSVolumeSource", "readOnly"),
        ("PersistentVolumeClaimVolumeSource", "readOnly"),
        ("PodSpec", "hostIPC"),
        ("PodSpec", "hostNetwork"),
        ("PodSpec", "hostPID"),
        ("PriorityClass", "globalDefault"),
        ("Probe", "initialDelaySeconds"),
        ("ReplicaSetSpec", "minReadySeconds"),
        ("ServicePort", "nodePort"),
        ("ServiceSpec", "healthCheckNodePort"),
        ("ServiceSpec", "publishNotReadyAddresses"),
        ("StatefulSetSpec", "minReadySeconds"),
        ("VolumeMount", "readOnly"),
    }
)
"""Fields whose `false` or `0` the server does not store. For any other field a zero that the live
object lacks is a difference (`automountServiceAccountToken: false`)."""

UNSET_PORTS: Final = frozenset(
    {
        ("HTTPGetAction", "port"),
        ("NetworkPolicyPort", "port"),
        ("ServicePort", "targetPort"),
        ("TCPSocketAction", "port"),
    }
)
"""Int-or-string fields in which Go clients write zero for an unset port."""

NEVER_FILLED: Final = frozenset({"LabelSelector"})
"""Types without defaults, in which a live-only field is a real difference."""


def is_zero(value: Data) -> bool:
    """Return whether the value is `false` or `0`."""
    return value is False or (isinstance(value, int | float) and value == 0)
