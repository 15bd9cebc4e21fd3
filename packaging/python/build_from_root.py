"""The build backend of the repository's root, which builds the package of this folder (PEP 517)."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any, Dict, Optional

from hatchling import build


def build_wheel(wheel_directory: str, config_settings: Optional[Dict[str, Any]] = None, metadata_directory: Optional[str] = None) -> str:
    folder = os.path.abspath(wheel_directory)
    os.chdir(Path(__file__).resolve().parent)
    return str(build.build_wheel(folder, config_settings, metadata_directory))


def build_sdist(sdist_directory: str, config_settings: Optional[Dict[str, Any]] = None) -> str:
    raise RuntimeError("There is no source distribution. Build the wheel in the repository: pip wheel .")
