"""Runs tests as a user of the Python package does, without building its wheel."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

from .strom import ROOT, binary


def run_tests(folder: Path, source: str, *options: str) -> str:
    """What pytest prints for a file of tests that use the fixture `strom`."""
    package = shutil.copytree(Path(ROOT, "packaging/python/src/strom"), folder / "strom", ignore=shutil.ignore_patterns("bin"))
    (package / "bin").mkdir()
    (package / "bin/strom").symlink_to(os.path.abspath(binary()))
    (folder / "test_it.py").write_text(source)
    done = subprocess.run([sys.executable, "-m", "pytest", "-q", "-rA", "-p", "strom.plugin", *options, "test_it.py"], cwd=folder, text=True,
                          capture_output=True, env=os.environ | {"PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"})
    return done.stdout + done.stderr
