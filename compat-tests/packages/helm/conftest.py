"""A Kubernetes for each file, and a release for each test."""

import contextlib
import itertools
import tempfile

import pytest
from lib.helm import tools
from lib.strom import binary

from packages.containers.image import built
from packages.helm.control_plane import control_plane
from packages.helm.kubelet import Kubelet
from packages.helm.release import Release

NUMBERS = itertools.count()


@pytest.fixture(scope="module")
def kubelet():
    tools.install()
    with (
        tempfile.TemporaryDirectory(prefix="strom-helm-") as home,
        built(binary()) as image,
        control_plane(home) as api,
        contextlib.ExitStack() as servers,
    ):
        yield Kubelet(api, image, home, servers)


@pytest.fixture
def release(kubelet, enter):
    return enter(Release(kubelet, f"case-{next(NUMBERS)}"))
