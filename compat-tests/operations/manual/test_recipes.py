"""Runs the tests for Go and Node.js of docs/how-to/testing.md."""

import os
import re
import subprocess
from pathlib import Path

import pytest
from lib import conda
from lib.strom import ROOT, binary

pytestmark = pytest.mark.long


@pytest.mark.parametrize("language, package, name, command, success", [
    ("go", "go-nocgo", "broker_test.go", "go test -v broker_test.go", "--- PASS: TestCreatesATopic"),
    ("javascript", "nodejs", "broker.test.mjs", "node --test --test-reporter=tap", "# pass 1"),
], ids=["go", "node"])
def test_a_recipe_starts_a_broker_and_stops_it(tmp_path, language, package, name, command, success):
    tools, work = tmp_path / "tools", tmp_path / "work"
    conda.create(tools, package)
    (tools / "bin/strom").symlink_to(os.path.abspath(binary()))
    (source,) = re.findall(rf"(?ms)^```{language}\n(.*?)^```", Path(ROOT, "docs/how-to/testing.md").read_text())
    work.mkdir()
    (work / name).write_text(source)
    environment = os.environ | {"PATH": f"{tools}/bin:{os.environ['PATH']}", "GOCACHE": str(tmp_path / "cache"), "CGO_ENABLED": "0"}
    done = subprocess.run(command.split(), cwd=work, env=environment, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    assert done.returncode == 0 and success in done.stdout and "stopped" in done.stdout, done.stdout
