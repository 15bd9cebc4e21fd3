"""Calls the script `python`."""

import os

from lib.programs import passes
from lib.strom import binary


def test_the_wheel_works_with_the_oldest_and_the_newest_python():
    passes("compat-tests/packages/python", STROM=os.path.abspath(binary()))
