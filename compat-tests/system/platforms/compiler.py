"""Clang, for this machine or for aarch64."""

import platform
import subprocess
from pathlib import Path
from typing import NamedTuple

from lib.strom import ROOT

SOURCES = Path(ROOT, "Sources/System")


class Target(NamedTuple):
    options: tuple[str, ...] = ()
    #: What starts its programs.
    emulator: tuple[str, ...] = ()

    def clang(self, *words, source=None):
        done = subprocess.run(["clang", *self.options, *words], input=source, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr


NATIVE = Target()
# The C and C++ libraries have headers of their own for aarch64. Those of the other libraries are this machine's.
ARM = Target(
    ("--target=aarch64-linux-gnu", "-idirafter", f"/usr/include/{platform.machine()}-linux-gnu"),
    ("qemu-aarch64", "-cpu", "cortex-a53"),
)
