"""Each case is a test. The cases have their own `lib`, so they run in other processes: one `on-strom` for all."""

import re
import subprocess
import sys
from pathlib import Path

import pytest
from conformance import junit

HERE = Path(__file__).parent


def pytest_generate_tests(metafunc):
    lines = subprocess.check_output([sys.executable, HERE / "run", "--list"], text=True).splitlines()
    # `-k` takes no spaces.
    names = [re.sub(r"[^A-Za-z0-9.-]+", "_", line) for line in lines]
    metafunc.parametrize(("statement", "claim"), [line.split(maxsplit=1) for line in lines], ids=names)


@pytest.fixture(scope="module")
def verdicts(request, tmp_path_factory):
    """The verdicts of the statements that the selected tests check."""
    statements = {item.callspec.params["statement"] for item in request.session.items if item.path == request.path}
    path = tmp_path_factory.mktemp("conformance") / "junit.xml"
    status = subprocess.call([sys.executable, HERE / "on-strom", "--case", ",".join(statements), "--junit", path])
    rows = junit.read(path)
    assert status == 0 or any(row["verdict"] == "FAIL" for row in rows.values()), "on-strom has failed outside the cases"
    return rows


@pytest.mark.timeout(1800)
def test_case(verdicts, statement, claim):
    row = verdicts[statement, claim]
    assert row["verdict"] == "PASS", row["why"]
