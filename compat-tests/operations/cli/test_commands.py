"""The cases of the program `run`."""

import re
from pathlib import Path

import pytest
from lib.programs import passes

PROGRAM = Path(__file__).with_name("run")


@pytest.mark.parametrize("case", re.findall(r"@case\ndef (\w+)", PROGRAM.read_text()))
def test_command(case):
    passes(PROGRAM, case)
