"""Calls the script `python`."""

import os

import pytest
from lib.programs import passes
from lib.strom import binary

pytestmark = pytest.mark.release


@pytest.mark.timeout(1800)
def test_the_wheel_works_with_the_oldest_and_the_newest_python():
    passes("compat-tests/packages/python", STROM=os.path.abspath(binary()))
