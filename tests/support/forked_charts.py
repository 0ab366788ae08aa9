"""A chart that drops values and a folder that moves, each with the changes of its next version."""

from tests.support.deployers import BASE

CHART = {
    "Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
    "values.yaml": "backup:\n  enabled: false\ntargets: {}\nport: 80\n",
    "templates/backup.yaml": "# {{ .Values.backup.enabled }} {{ toYaml .Values.targets }}\n",
}
DROPS_BACKUP = {"values.yaml": "port: 80\n", "templates/backup.yaml": "# {{ .Values.port }}\n"}
WITH_PROD = {f"prod/{name}": text for name, text in BASE.items()}
MOVES_PROD = dict.fromkeys(WITH_PROD) | {f"overlays/{p}": text for p, text in WITH_PROD.items()}
