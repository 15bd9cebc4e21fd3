"""Helm, etcd and the servers of Kubernetes, from conda-forge."""

import fcntl
import os
import shutil
from pathlib import Path

from lib import conda

ROOT = Path(__file__).resolve().parents[3]
PLACE = ROOT / ".build-kubernetes"
PACKAGES = ["kubernetes-helm=4.2", "kubernetes-server=1.34", "etcd=3.4"]
PROGRAMS = ["helm", "etcd", "kube-apiserver", "kube-controller-manager"]


def path(program):
    return shutil.which(program, path=f"{PLACE}/bin:{os.environ['PATH']}")


def install(more_programs=(), more_packages=()):
    # Several files of tests may begin at once.
    with open(__file__, "rb") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not all(map(path, [*PROGRAMS, *more_programs])):
            conda.create(PLACE, *PACKAGES, *more_packages)
