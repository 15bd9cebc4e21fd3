"""The quick build says what it is, and only the optimized build gets into packages and benchmarks."""

import subprocess
import sys
from pathlib import Path

import pytest
from lib.commands import run
from lib.strom import ROOT, binary

pytestmark = pytest.mark.smoke


def test_only_the_quick_build_warns_and_is_refused(broker):
    is_quick = Path(binary()).resolve().parent.name == "debug"
    version = run("--version", code=0)
    assert len(version.stdout.split()) == 2, "scripts take the last word for the version"
    for text in version.stderr, Path(broker.home, "log").read_text():
        assert ("not for production" in text and "`make release`" in text) == is_quick, text
    assert subprocess.call([f"{ROOT}/scripts/require-release", binary()]) == is_quick


@pytest.mark.parametrize("script", ["packaging/binary", "packaging/symbols", "packaging/tarball", "benchmarks/run"])
def test_packages_and_benchmarks_refuse_a_quick_build(script, tmp_path, monkeypatch):
    quick = tmp_path / "strom"
    quick.write_text("#!/bin/sh\necho strom 1.0.0; echo this is a quick build >&2\n")
    quick.chmod(0o755)
    monkeypatch.setenv("STROM", str(quick))
    command = [sys.executable, script] if script.startswith("benchmarks") else [script, tmp_path / "out"]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 1 and "not for production or for measuring. Run `make release`" in done.stderr, done
    assert not (tmp_path / "out").exists()
