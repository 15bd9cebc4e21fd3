"""`packaging/sources`, with a stand-in for curl."""

import hashlib
import os
import subprocess
import tarfile

import pytest
from lib.strom import ROOT

CURL = """#!/bin/bash
while [[ $1 != --output ]]; do shift; done
case $3 in *//blocked.invalid/*) exit 28;; *//mirrors.kernel.org/*) echo other > "$2";; *) echo source > "$2";; esac
"""


@pytest.mark.parametrize("contents, code", [(b"source\n", 0), (b"what no server has", 1)])
def test_a_mirror_is_tried_until_one_has_the_checksum(tmp_path, contents, code):
    (tmp_path / "README").write_text(f"    source: https://blocked.invalid/gmp-6.3.0.tar.xz sha256 {hashlib.sha256(contents).hexdigest()}\n")
    with tarfile.open(tmp_path / "strom-0-linux-x86_64.tar.gz", "w:gz") as tar:
        tar.add(tmp_path / "README", "strom/share/doc/strom/libraries/README")
    (tmp_path / "curl").write_text(CURL)
    (tmp_path / "curl").chmod(0o755)
    done = subprocess.run([f"{ROOT}/packaging/sources", tmp_path], env=os.environ | {"PATH": f"{tmp_path}:{os.environ['PATH']}"}, check=False)
    assert done.returncode == code
    assert code or (tmp_path / "source-gmp-6.3.0.tar.xz").read_bytes() == contents
