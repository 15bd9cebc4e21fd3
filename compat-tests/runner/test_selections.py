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
    target("AdminTests", "Admin", path="Tests/Http/Listener"),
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
        for line in (
            "all nothing",
            "run --client nothing",
            "cluster/run --only nothing",
            "conformance/run --only nothing-at-all",
            "conformance/run --list --case F-7,F-999",
            "conformance/on-strom --area NOTHING",
            "diskless/run --only nothing",
            "security/run nothing-at-all",
            "start/run nothing",
            "tier/run --only nothing",
            "tier/run --only wrong_key",
        ):
            with self.subTest(line):
                program, *options = line.split()
                command = [sys.executable, ROOT / "compat-tests" / program, *options]
                done = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)
                self.assertNotEqual(done.returncode, 0)
                self.assertRegex(done.stdout + done.stderr, "no (part|client|scenario|case)")
