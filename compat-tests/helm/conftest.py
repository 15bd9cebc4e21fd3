"""A Kubernetes for each file, and a release for each test."""

import contextlib
import itertools
import tempfile

import pytest
from containers.image import built
from helm import tools
from helm.control_plane import control_plane
from helm.kubelet import Kubelet
from helm.release import Release
from lib.strom import binary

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
