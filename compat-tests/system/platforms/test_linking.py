"""The libraries that the release build links, with this system's versions of them."""

import re
import subprocess
import tempfile
from pathlib import Path

import pytest
from lib.strom import ROOT

from system.platforms.compiler import NATIVE, SOURCES

pytestmark = pytest.mark.occasional
LIBRARIES = ["re2", "lz4", "zstd", "snappy", "z", "stdc++"]


def test_archives_are_linked_with_all_that_they_need():
    with tempfile.TemporaryDirectory() as home:
        subprocess.run([f"{ROOT}/scripts/link-statically", home], check=True)
        archived = {path.stem for path in Path(home).iterdir()}
        sources = ["-I", SOURCES / "CRE2/include", Path(__file__).with_name("linked.c"), SOURCES / "CRE2/CRE2.cc"]
        NATIVE.clang(*sources, "-fuse-ld=lld", "-L", home, *(f"-l{name}" for name in LIBRARIES), "-lm", "-o", f"{home}/linked")
        subprocess.run([f"{home}/linked"], check=True)
        needed = re.findall(r"NEEDED +(\S+?)\.so", subprocess.check_output(["objdump", "-p", f"{home}/linked"], text=True))
    assert "libc" in needed and not archived & set(needed), needed
