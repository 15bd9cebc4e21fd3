"""Other programs that tests run: those of the repository, and the system's."""

import os
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest

from .skips import SKIP, is_expected_skip
from .strom import ROOT, binary


def passes(program, *words, **variables) -> str:
    """Runs a program that judges by its exit status, and returns its output. Paths begin at the repository's root."""
    environment = os.environ | {"PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}"} | variables
    # A pipe would stay open as long as a broker that the program has left behind.
    with tempfile.TemporaryFile("a+", errors="replace") as file:
        try:
            status = subprocess.call([program, *map(str, words)], cwd=ROOT, env=environment, stdout=file, stderr=file)
        finally:
            file.seek(0)
            print(output := file.read())
    assert status == 0, f"{program} has failed: {output[-1000:]}"
    assert not [line for line in output.splitlines() if SKIP.match(line) and not is_expected_skip(line)]
    return output


def tool(name: str) -> str:
    """The path of a program from `Tools`, beside the broker under test or in the release build."""
    path = Path(binary()).with_name(name)
    if not path.exists():
        path = Path(ROOT, ".build/release", name)
    assert path.exists(), f"there is no {path}: run `make probes`"
    return str(path)


def install(*packages: str) -> None:
    """Installs packages of the system, or skips the test where that is not possible."""
    if subprocess.call([f"{ROOT}/scripts/install-dependencies", *packages]):
        pytest.skip(f"needs the packages {', '.join(packages)}")
