"""Helm, etcd and the servers of Kubernetes, from conda-forge."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PLACE = ROOT / ".build-kubernetes"
PACKAGES = ["kubernetes-helm=4.2", "kubernetes-server=1.34", "etcd=3.4"]
PROGRAMS = ["helm", "etcd", "kube-apiserver", "kube-controller-manager"]


def path(program):
    return shutil.which(program, path=f"{PLACE}/bin:{os.environ['PATH']}")


def install():
    if all(map(path, PROGRAMS)):
        return
    installer = shutil.which("micromamba") or shutil.which("conda")
    if not installer:
        sys.exit(f"this test needs {', '.join(PROGRAMS)} in the PATH, or micromamba or conda to install them")
    options = ["--quiet", "--yes", "--prefix", PLACE, "--override-channels", "--channel", "conda-forge"]
    # A download can fail once.
    for attempts_left in reversed(range(3)):
        shutil.rmtree(PLACE, ignore_errors=True)
        if subprocess.run([installer, "create", *options, *PACKAGES], check=not attempts_left).returncode == 0:
            return
