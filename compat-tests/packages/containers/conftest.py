"""The image for the tests of each file."""

import pytest
from lib.strom import binary

from packages.containers.image import built


@pytest.fixture(scope="module")
def image():
    with built(binary()) as made:
        yield made


@pytest.fixture
def home(tmp_path):
    return str(tmp_path)
