"""The image in a real container engine. It needs the machine's network, which the fixture `image` would take away."""

import pytest
from lib.programs import passes


@pytest.mark.long
@pytest.mark.root
@pytest.mark.timeout(7200)
def test_podman_builds_the_image_and_testcontainers_start_it():
    passes("compat-tests/packages/containers/engine")
