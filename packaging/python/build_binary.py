"""Puts the broker and its libraries into the wheel: the binary that STROM names, else the repository's release build."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

PACKAGING = Path(__file__).resolve().parent.parent


class Binary(BuildHookInterface[Any]):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        if self.target_name != "wheel" or not (PACKAGING / "binary").exists():
            raise RuntimeError("Build the wheel in the repository: pip wheel packaging/python")
        if not os.environ.get("STROM"):
            subprocess.run(["make", "-C", PACKAGING.parent, ".build/release/strom"], check=True)
        # The program finds its libraries in ../lib/strom, so the package's folder is a prefix like /usr.
        prefix = Path(self.root, "src/strom")
        subprocess.run([PACKAGING / "binary", prefix / "bin/strom"], check=True)
        subprocess.run([sys.executable, PACKAGING / "libraries", prefix, "rocksdb", "microhttpd"], check=True)
        subprocess.run([PACKAGING / "examples", prefix], check=True)
        (prefix / "bin/third-party-licenses").write_bytes(subprocess.check_output([PACKAGING / "licenses"]))
        glibc = subprocess.check_output([PACKAGING / "glibc", prefix], text=True).strip()
        build_data["pure_python"] = False
        build_data["tag"] = f"py3-none-manylinux_{glibc.replace('.', '_')}_{os.uname().machine}"
