"""The cases on a cluster of another shape. In a file of their own, they run beside those of `test_cases.py`."""

import sys

import pytest
from lib.programs import passes


@pytest.mark.timeout(1800)
@pytest.mark.parametrize("chosen", [
    pytest.param(["--area", "A,M,Q,S"], id="administration"), pytest.param([], id="all", marks=pytest.mark.long)])
def test_with_a_separate_controller(chosen):
    passes(sys.executable, "compat-tests/conformance/on-strom", "--separate-controller", *chosen)
