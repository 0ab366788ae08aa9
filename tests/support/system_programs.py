"""Programs on PATH that tests run.

`python -m tests.support.system_programs` installs the missing ones from Debian, which needs root,
and fails if one cannot be installed.
"""

import os
import pwd
import shutil
import subprocess
import sys

DEBIAN_PACKAGES = {
    "git-crypt": "git-crypt",
    "man": "man-db",
    "npm": "npm",
    "openssl": "openssl",
    "ssh-keygen": "openssh-client",
}
OTHER_PROGRAMS = {
    "kpt": "https://kpt.dev/installation/kpt-cli",
    "kubectl": "https://kubernetes.io/docs/tasks/tools/",
    "micromamba": "https://mamba.readthedocs.io/en/latest/installation/micromamba-installation.html",
}
"""Debian lacks these, or has only old versions. The values are their installation pages."""
BROWSERS = ("chromium", "chromium-browser", "google-chrome")


def browser():
    """Return the path of a browser that Playwright can drive, or None."""
    return next(filter(None, map(shutil.which, BROWSERS)), None)


def _install_from_debian(packages):
    if os.geteuid() != 0 or not shutil.which("apt-get"):
        sys.exit(f"error: the tests need these Debian packages: {' '.join(packages)}")
    subprocess.run(["apt-get", "-qq", "update"], check=True)
    install = ["apt-get", "-qq", "install", "--yes", "--no-install-recommends", *packages]
    subprocess.run(install, check=True)


def _add_sshd_user():
    """An sshd that root starts drops its privileges to this user."""
    try:
        pwd.getpwnam("sshd")
    except KeyError:
        options = ["--system", "--no-create-home", "--shell=/usr/sbin/nologin"]
        subprocess.run(["/usr/sbin/useradd", *options, "sshd"], check=True)


def install():
    for name, page in OTHER_PROGRAMS.items():
        if not shutil.which(name):
            sys.exit(f"error: the tests need {name} on PATH; see {page}")
    packages = [package for name, package in DEBIAN_PACKAGES.items() if not shutil.which(name)]
    if browser() is None:
        packages.append("chromium")
    if packages:
        _install_from_debian(packages)
    if os.geteuid() == 0:
        _add_sshd_user()


if __name__ == "__main__":
    install()
