"""Programs from conda-forge, for tests that can do without them on a machine that has neither micromamba nor conda."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest


def create(place: Path | str, *packages: str) -> None:
    """Installs the packages into a new folder. Without an installer it skips the test."""
    # A shell that micromamba or conda has set up has them as functions, and names their files in these variables.
    candidates = ["micromamba", os.environ.get("MAMBA_EXE"), "conda", os.environ.get("CONDA_EXE")]
    installer = next((found for name in candidates if name and (found := shutil.which(name))), None)
    if not installer:
        names = ", ".join(word for word in packages if not word.startswith("-"))
        pytest.skip(f"needs micromamba or conda, to install {names}")
    command = [installer, "create", "--quiet", "--yes", "--prefix", place, "--override-channels", "--channel", "conda-forge"]
    # A download can fail once.
    for attempts_left in reversed(range(3)):
        shutil.rmtree(place, ignore_errors=True)
        if subprocess.run([*command, *packages], check=not attempts_left).returncode == 0:
            return
