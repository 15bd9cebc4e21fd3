"""`packaging/sources`, with a stand-in for curl."""

import hashlib
import os
import subprocess
import tarfile

import pytest
from lib.strom import ROOT

CURL = """#!/bin/bash
while [[ $1 != --output ]]; do shift; done
case $3 in
    *//sources.buildroot.net/gmp/* | *//mirrors.kernel.org/gnu/gcc/gcc-16.2.0/*) echo source > "$2";;
    *//mirrors.kernel.org/*) echo other > "$2";;
    *) exit 28;;
esac
"""


@pytest.mark.parametrize("url, contents, code", [
    ("https://blocked.invalid/gmp-6.3.0.tar.xz", b"source\n", 0),
    ("https://blocked.invalid/gmp-6.3.0.tar.xz", b"what no server has", 1),
    ("https://ftp.gnu.org/gnu/gcc/gcc-16.2.0/gcc-16.2.0.tar.gz", b"source\n", 0),
])
def test_a_mirror_is_tried_until_one_has_the_checksum(tmp_path, url, contents, code):
    (tmp_path / "README").write_text(f"    source: {url} sha256 {hashlib.sha256(contents).hexdigest()}\n")
    with tarfile.open(tmp_path / "strom-0-linux-x86_64.tar.gz", "w:gz") as tar:
        tar.add(tmp_path / "README", "strom/share/doc/strom/libraries/README")
    (tmp_path / "curl").write_text(CURL)
    (tmp_path / "curl").chmod(0o755)
    done = subprocess.run([f"{ROOT}/packaging/sources", tmp_path], env=os.environ | {"PATH": f"{tmp_path}:{os.environ['PATH']}"}, check=False)
    assert done.returncode == code
    assert code or (tmp_path / f"source-{os.path.basename(url)}").read_bytes() == contents
