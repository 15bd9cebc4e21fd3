"""The Python packages that only the benchmarks need."""
# The library of the benchmarks is not typed.
# mypy: disable-error-code="no-untyped-call"
import os
import subprocess
import sys

from . import tools
from .origin import digest

REQUIREMENTS: str = f"{tools.HERE}/requirements.txt"


def installed() -> str:
    """Their folder. The first call installs them."""
    place: str = f"{tools.SCRATCH}/packages-{digest(REQUIREMENTS)}"
    if not os.path.exists(place):
        pip: list[str] = [sys.executable, "-m", "pip", "install", "--quiet", "--disable-pip-version-check", "--no-deps"]
        subprocess.run([*pip, "--target", place, "-r", REQUIREMENTS], check=True)
    return place
