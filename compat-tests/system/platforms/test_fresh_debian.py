"""The two commands of the README, in a Debian 13 that has only Swift and make."""

import subprocess

import pytest
from lib.programs import passes
from lib.strom import READY, ROOT

pytestmark = [pytest.mark.long, pytest.mark.root, pytest.mark.timeout(7200)]


@pytest.fixture(scope="module")
def debian(tmp_path_factory):
    """The words that run a command in that system."""
    return [f"{ROOT}/compat-tests/system/platforms/fresh-debian", tmp_path_factory.mktemp("debian"), "trixie"]


def test_make_run_serves_kcat(debian):
    with subprocess.Popen([*debian, "make", "run", "ARGS=--port 0 --http 0"], stdout=subprocess.PIPE, text=True) as make:
        try:
            ready = None
            for line in make.stdout:
                print(line, end="")
                if ready := READY.match(line):
                    break
            assert ready and ready[5], "no broker with HTTP has started"
            kcat = ["kcat", "-b", f"{ready[1]}:{ready[2]}", "-t", "fruits"]
            subprocess.run([*kcat, "-P"], input=b"apple\n", check=True)
            assert subprocess.check_output([*kcat, "-C", "-e"]) == b"apple\n"
        finally:
            make.kill()


def test_make_test_passes(debian):
    """Its cases include the demo of the README."""
    passes(*debian, "make", "test")
