"""Runs the command, and opens its archive with the system's tar."""

import json
import pathlib
import subprocess
import tempfile
from typing import NamedTuple

from lib.strom import binary

PARTS = ("log.txt", "metrics.txt", "settings.txt")


class Bundle(NamedTuple):
    #: The text of each file, by its path in the archive's folder.
    files: dict[str, str]
    nodes: list[int]
    missing: list[str]

    def parts(self, node: int) -> tuple[str, ...]:
        return tuple(part for part in PARTS if f"node-{node}/{part}" in self.files)


def strom(*words: str, text: str = "", code: int = 0, place: str | None = None) -> subprocess.CompletedProcess[bytes]:
    done = subprocess.run([binary(), *words], input=text.encode(), capture_output=True, timeout=120, cwd=place)
    assert done.returncode == code, (words, done.returncode, done.stderr)
    return done


def unpack(archive: bytes) -> dict[str, str]:
    with tempfile.TemporaryDirectory() as home:
        done = subprocess.run(["tar", "-xzf", "-", "-C", home], input=archive, capture_output=True, check=True)
        assert not done.stderr, done.stderr
        (folder,) = pathlib.Path(home).iterdir()
        return {str(path.relative_to(folder)): path.read_text() for path in folder.rglob("*") if path.is_file()}


def collect(bootstrap: str, *options: str) -> Bundle:
    with tempfile.TemporaryDirectory() as home:
        done = strom("debug", "bundle", "-b", bootstrap, "--json", "-o", home, *options)
        told = json.loads(done.stdout)
        files = unpack(pathlib.Path(told["file"]).read_bytes())
    for line in told["missing"]:
        assert line in files["summary.txt"] and line in done.stderr.decode(), line
    return Bundle(files, told["nodes"], told["missing"])
