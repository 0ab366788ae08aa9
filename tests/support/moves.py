"""Ways to move or rename some settings, for tests in which the other side changes them.

A move takes the settings, which are empty if they were deleted, and whether they have moved.
It returns the documents of each file, or None if there is no such case.
"""

import yaml


def non_empty(**fields):
    return {key: value for key, value in fields.items() if value}


def resource(api, kind, name, **fields):
    return {"apiVersion": api, "kind": kind, "metadata": {"name": name}, **fields}


def env(settings):
    return [{"name": key.upper(), "value": value} for key, value in settings.items()]


def containers_with(name, image, settings, **more):
    rest = {key: value for key, value in settings.items() if key != "version"}
    container = {
        "name": name,
        "image": f"example.com/{image}:{settings.get('version')}",
        "args": ["--serve"],
    }
    return (
        [{**container, "env": env(rest), "ports": [{"containerPort": 9100}], **more}]
        if settings
        else []
    )


WEB = {"name": "web", "image": "example.com/web:1.0.0"}


def workload(kind="Deployment", name="web", spec=(), **pod):
    template = {"metadata": {"labels": {"app": "web"}}, "spec": non_empty(**pod)}
    selector = {"matchLabels": {"app": "web"}}
    return resource(
        "apps/v1", kind, name, spec={**dict(spec), "selector": selector, "template": template}
    )


def config(name, settings, kind="ConfigMap", field="data"):
    return [resource("v1", kind, name, **{field: settings})] if settings else []


def values(**fields):
    return {"values.yaml": [non_empty(**fields)]}


def spread(first, new, is_apart):
    return {"app.yaml": first, "new.yaml": new} if is_apart and new else {"app.yaml": first + new}


ACCOUNT = resource("v1", "ServiceAccount", "runner")
FLUX = "helm.toolkit.fluxcd.io/v2"


def all_down(settings, moved):
    fields = non_empty(replicas=2, port=8080, db=settings)
    return values(server=fields) if moved else values(**fields)


def map_down(settings, moved):
    server = non_empty(port=8080, db=moved and settings)
    return values(db=not moved and settings, replicas=2, region="north", zone="east", server=server)


def fields_down(settings, moved):
    return values(replicas=2, db=non_empty(primary=settings) if moved else settings, port=8080)


def keys_renamed(settings, moved):
    names = {"level": "logging", "version": "tag", "cache": "memory"} if moved else {}
    return values(
        replicas=2,
        db={"host": "main", **{names.get(k, k): v for k, v in settings.items()}},
        port=8080,
    )


def map_renamed(settings, moved):
    return values(replicas=2, **{"database" if moved else "db": settings}, port=8080)


def job_renamed(settings, moved):
    return values(
        jobs=non_empty(
            **{
                "weekly-report": {"day": "monday"},
                "daily-sync" if moved else "night-sync": settings,
            }
        )
    )


def labels_to_annotations(settings, moved):
    service = resource("v1", "Service", "web", spec={"ports": [{"port": 80}]})
    service["metadata"] |= non_empty(**{"annotations" if moved else "labels": settings})
    return {"app.yaml": [service]}


def to_init(settings, moved):
    if not moved:
        return {
            "app.yaml": [workload(containers=[WEB, *containers_with("stats", "stats", settings)])]
        }
    return {
        "app.yaml": [
            workload(
                initContainers=containers_with("stats", "stats", settings, restartPolicy="Always"),
                containers=[WEB],
            )
        ]
    }


def lone_renamed(settings, moved):
    container = (
        containers_with("website", "site", settings, workingDir="/srv")
        if moved
        else containers_with("site", "site", settings)
    )
    return {"app.yaml": [workload(containers=container)]} if settings else None


def sidecar_renamed(settings, moved):
    sidecar = (
        containers_with("metrics", "stats", settings, workingDir="/srv")
        if moved
        else containers_with("stats", "stats", settings)
    )
    return {"app.yaml": [workload(containers=[WEB, *sidecar])]}


def to_own_workload(settings, moved):
    if not moved:
        return {
            "app.yaml": [workload(containers=[WEB, *containers_with("stats", "stats", settings)])]
        }
    new = (
        [workload("DaemonSet", "stats", containers=containers_with("stats", "stats", settings))]
        if settings
        else []
    )
    return spread([workload(containers=[WEB])], new, True)


def env_to_config(is_apart):
    def move(settings, moved):
        if not moved:
            return {"app.yaml": [workload(containers=[non_empty(**WEB, env=env(settings))])]}
        container = non_empty(**WEB, envFrom=settings and [{"configMapRef": {"name": "settings"}}])
        return spread(
            [workload(containers=[container])],
            config("settings", {k.upper(): v for k, v in settings.items()}),
            is_apart,
        )

    return move


def chart_to_source(is_apart):
    def move(settings, moved):
        if not moved:
            chart = settings and {
                "spec": {
                    "chart": "web",
                    **settings,
                    "sourceRef": {"kind": "HelmRepository", "name": "web"},
                }
            }
            return {
                "app.yaml": [
                    resource(FLUX, "HelmRelease", "web", spec=non_empty(interval="1h", chart=chart))
                ]
            }
        rest = {key: value for key, value in settings.items() if key != "version"}
        spec = {
            "url": "oci://example.com/charts/web",
            "ref": {"tag": settings.get("version")},
            **rest,
        }
        source = (
            [resource("source.toolkit.fluxcd.io/v1", "OCIRepository", "web", spec=spec)]
            if settings
            else []
        )
        reference = settings and {"kind": "OCIRepository", "name": "web"}
        return spread(
            [
                resource(
                    FLUX, "HelmRelease", "web", spec=non_empty(interval="1h", chartRef=reference)
                )
            ],
            source,
            is_apart,
        )

    return move


def keys_to_config(is_apart):
    def move(settings, moved):
        own = {"host": "main", "region": "north", "zone": "east", "pool": "small"}
        if not moved:
            return {"app.yaml": config("web", own | settings)}
        return spread(config("web", own), config("store", settings), is_apart)

    return move


def values_to_text(settings, moved):
    if not moved:
        return {
            "app.yaml": [
                resource(FLUX, "HelmRelease", "web", spec=non_empty(interval="1h", values=settings))
            ]
        }
    spec = non_empty(
        interval="1h", valuesFrom=settings and [{"kind": "ConfigMap", "name": "settings"}]
    )
    text = config(
        "settings", settings and {"values.yaml": yaml.safe_dump(settings, sort_keys=False)}
    )
    return spread([resource(FLUX, "HelmRelease", "web", spec=spec)], text, True)


def to_stateful(settings, moved):
    kind, spec = ("StatefulSet", {"serviceName": "web"}) if moved else ("Deployment", {})
    site = workload(kind, spec=spec, containers=containers_with("site", "site", settings))
    return {"app.yaml": [ACCOUNT, site] if settings else [ACCOUNT]}


def to_secret(settings, moved):
    return {
        "app.yaml": [ACCOUNT]
        + (config("web", settings, "Secret", "stringData") if moved else config("web", settings))
    }


def resource_renamed(settings, moved):
    name, spec = ("shop", {"replicas": 3}) if moved else ("web", {})
    site = workload(name=name, spec=spec, containers=containers_with("site", "site", settings))
    return {"app.yaml": [ACCOUNT, site] if settings else [ACCOUNT]}


MOVES = {
    "all-values-down": all_down,
    "map-down": map_down,
    "map-up": lambda settings, moved: map_down(settings, not moved),
    "fields-down": fields_down,
    "fields-up": lambda settings, moved: fields_down(settings, not moved),
    "scalar-keys-renamed": keys_renamed,
    "map-key-renamed": map_renamed,
    "own-key-renamed": job_renamed,
    "labels-to-annotations": labels_to_annotations,
    "sidecar-to-init": to_init,
    "lone-container-renamed": lone_renamed,
    "sidecar-renamed": sidecar_renamed,
    "sidecar-to-daemonset-file": to_own_workload,
    "env-to-configmap": env_to_config(False),
    "env-to-configmap-file": env_to_config(True),
    "chart-to-source": chart_to_source(False),
    "chart-to-source-file": chart_to_source(True),
    "keys-to-configmap": keys_to_config(False),
    "keys-to-configmap-file": keys_to_config(True),
    "values-to-text-file": values_to_text,
    "deployment-to-statefulset": to_stateful,
    "configmap-to-secret": to_secret,
    "resource-renamed": resource_renamed,
}
STILL_READ = ("labels-to-", "env-to-", "keys-to-")
"""The prefixes of the moves after which a setting at the old location still has an effect."""
