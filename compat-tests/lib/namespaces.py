"""A network and mounts that only a test sees."""

import contextlib
import ctypes
import os
import shutil
import subprocess

import pytest

CLONE_FS, CLONE_NEWNS, CLONE_NEWNET = 0x200, 0x20000, 0x40000000


@contextlib.contextmanager
def own_namespaces():
    """Gives them to this thread until the block ends, and to the threads and processes that it starts meanwhile."""
    if not shutil.which("ip"):
        pytest.skip("needs the package iproute2")
    libc, folder = ctypes.CDLL(None), os.getcwd()
    with open("/proc/thread-self/ns/net", "rb") as network, open("/proc/thread-self/ns/mnt", "rb") as mounts:
        if libc.unshare(CLONE_NEWNS | CLONE_NEWNET):
            pytest.skip("needs root, to make namespaces")
        try:
            subprocess.run(["mount", "--make-rprivate", "/"], check=True)
            subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
            yield
        finally:
            # A thread cannot return to other mounts while it shares its working directory with other threads.
            results = libc.unshare(CLONE_FS), libc.setns(mounts.fileno(), 0), libc.setns(network.fileno(), 0)
            assert results == (0, 0, 0), "this thread cannot return to its namespaces"
            os.chdir(folder)
