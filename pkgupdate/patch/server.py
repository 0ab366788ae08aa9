"""What the API server does to an object that it stores, as far as comparing has to know it.

The server's schemas do not say which values are quantities, or which zeros it leaves out, so these
tables name them: (type, field). Sources: the Go types of Kubernetes 1.32 (`resource.Quantity`,
`omitempty` fields that are no pointers).
"""

from __future__ import annotations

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
"""Int-or-string fields in which zero is no value: Go programs write it for a port not set. Where
zero is a value (`maxUnavailable: 0`), it counts."""

NEVER_FILLED: Final = frozenset({"LabelSelector"})
"""Types to which the server adds nothing: what only the live object has in them is a change."""


def is_zero(value: Data) -> bool:
    """Is this a `false` or a `0`?"""
    return value is False or (isinstance(value, int | float) and value == 0)
