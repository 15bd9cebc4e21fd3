"""Runs a test in a process of its own if it needs packages that the other tests must not see."""

import functools
import sys

from lib.programs import passes
from lib.strom import ROOT


def pytest_configure(config):
    config.addinivalue_line("markers", "packages(folder, *words): needs what pip installs with these words")


@functools.cache
def install(place, *words):
    passes(sys.executable, "-m", "pip", "install", "--quiet", "--upgrade", "--target", place, *words)


def pytest_pyfunc_call(pyfuncitem):
    packages = pyfuncitem.get_closest_marker("packages")
    if not packages or (place := f"{ROOT}/compat-tests/out/{packages.args[0]}") in sys.path:
        return None
    install(place, *packages.args[1:])
    test, seed = f"{pyfuncitem.path}::{pyfuncitem.name}", pyfuncitem.config.option.seed
    passes(sys.executable, "-m", "pytest", test, f"--seed={seed}", PYTHONPATH=place)
    return True
