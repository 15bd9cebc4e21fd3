"""Which tests a change or an option selects. A selection of nothing is an error."""

import json
import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]


def target(name: str, *imports: str, path: str | None = None) -> dict:
    kind = "test" if name.endswith("Tests") else "regular"
    return {"name": name, "type": kind, "path": path, "dependencies": [{"target": [each, None]} for each in imports]}


TARGETS = [
    target("Shim"),
    target("Log", "Shim"),
    target("Tier", "Log", path="Sources/Log/Tier"),
    target("Broker", "Tier"),
    target("Admin"),
    *(target(f"{name}Tests", name) for name in ("Log", "Tier", "Broker")),
    # The real tests in this folder compare the page on metrics with their table.
    target("AdminTests", "Admin", path="Tests/Http/HttpListener"),
    target("ArchitectureTests"),
]


class SelectionTests(unittest.TestCase):
    def affected(self, file: str) -> str:
        with tempfile.TemporaryDirectory() as folder:
            swift = Path(folder, "swift")
            swift.write_text(f"#!/bin/sh\necho '{json.dumps({'targets': TARGETS})}'\n")
            swift.chmod(0o755)
            command, environment = [ROOT / "scripts/affected-tests"], {**os.environ, "SWIFT": str(swift)}
            names = subprocess.check_output(command, input=file, env=environment, text=True, timeout=120)
        return " ".join(name.removesuffix("Tests") for name in names.split())

    def test_a_change_selects_the_nearest_tests(self) -> None:
        for file, names in {
            "Sources/Log/Segment.swift": "Architecture Log",
            "Sources/Log/Tier/Upload.swift": "Architecture Tier",
            "Sources/Shim/shim.c": "Architecture Log",
            "Tests/LogTests/SegmentTests.swift": "Architecture Log",
            "Package.swift": "Admin Architecture Broker Log Tier",
            "Tests/Golden/1/meta.properties": "Admin Architecture Broker Log Tier",
            "docs/reference/metrics.md": "Admin Architecture",
            "": "Architecture",
        }.items():
            with self.subTest(file):
                self.assertEqual(self.affected(file), names)

    def test_a_selection_of_nothing_fails(self) -> None:
        done = subprocess.run([ROOT / "compat-tests/all", "nothing"], capture_output=True, text=True, timeout=120, check=False)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("no part", done.stderr)


CASES = """
import os, subprocess, pytest
from lib import conda

def test_without_conda(monkeypatch, tmp_path):
    monkeypatch.setattr("shutil.which", lambda _: None)
    conda.create(tmp_path, "etcd")

def test_unexpected_skip():
    pytest.skip("no library")

@pytest.mark.long
def test_leftover():
    os.system("setsid sleep 600 & echo $! > left")
"""


def test_long_tests_need_a_selection_skips_a_reason_and_no_process_stays(tmp_path):
    def summary(*options):
        command = [sys.executable, "-m", "pytest", "-q", "-p", "conftest", *options]
        return subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False).stdout

    (tmp_path / "test_cases.py").write_text(CASES)
    assert "1 failed, 1 skipped, 1 deselected" in summary()
    assert "1 passed, 2 deselected" in summary("-k", "leftover")
    assert not Path("/proc", (tmp_path / "left").read_text().strip()).exists()
