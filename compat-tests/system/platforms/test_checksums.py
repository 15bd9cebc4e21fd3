"""CRC-32C, which has a kernel for each kind of processor."""

import subprocess
import tempfile
from pathlib import Path

import pytest

from system.platforms.compiler import SOURCES

pytestmark = pytest.mark.occasional


def test_every_checksum_kernel_agrees_with_the_definition(target):
    with tempfile.TemporaryDirectory() as home:
        sources = [Path(__file__).with_name("checksums.c"), SOURCES / "CShims/crc32c.c"]
        linking = ["-static", "-fuse-ld=lld"] if target.emulator else []
        target.clang("-O2", "-I", SOURCES / "CShims/include", *sources, *linking, "-o", f"{home}/checksums")
        kernels = int(subprocess.check_output([*target.emulator, f"{home}/checksums"]))
    assert kernels > 1, "the processor's own instruction is not used"
