"""Secrets in the form that SOPS writes, by the real program or with invented ciphertext."""

import base64
import os
import subprocess

import yaml

from tests.support.conda_programs import program

# An age key pair whose private key is 32 times 0x42. It protects nothing.
RECIPIENT = "age1zvkyg2lqzraa2lnjvqej32nkuu0ues2s82hzrye869xeexvn73equnujwj"
IDENTITY = "AGE-SECRET-KEY-1GFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPYYSJZGFPQ4EGAEX"
_HIDDEN_BY_RULE = ("data", "stringData")


def sops(*words):
    """Run sops with the key of `RECIPIENT`, and return its output."""
    variables = {**os.environ, "SOPS_AGE_KEY": IDENTITY, "SOPS_DISABLE_VERSION_CHECK": "1"}
    command = [program("sops"), *words]
    return subprocess.run(command, env=variables, capture_output=True, text=True, check=True).stdout


def look_encrypted(text, *, hides_kind=False):
    """Replace a YAML file's secrets with invented ciphertext. hides_kind: as by SOPS's default."""
    documents = []
    for document in yaml.safe_load_all(text):
        for key in document if hides_kind else document.keys() & _HIDDEN_BY_RULE:
            document[key] = _hide(document[key])
        documents.append({**document, "sops": {"mac": _hide("mac"), "version": "3.9.0"}})
    return yaml.safe_dump_all(documents, sort_keys=False)


def _hide(value):
    if isinstance(value, dict):
        return {key: _hide(item) for key, item in value.items()}
    data = base64.b64encode(str(value).encode()).decode()
    return f"ENC[AES256_GCM,data:{data},iv:aXY=,tag:dGFn,type:str]"
