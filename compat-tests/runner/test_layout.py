"""The folders of the tests are grouped like those of `Sources`, and share code only through `lib`."""

import re
import subprocess
from pathlib import Path

from .parts import TESTS

#: The conformance suite also runs alone against any broker, so it keeps its own client, which others may use.
SHARED = {"lib", "conformance"}


def test_a_group_imports_only_itself_and_what_is_shared():
    files = [Path(name) for name in subprocess.check_output(["git", "ls-files", "*/*.py"], cwd=TESTS, text=True).split()]
    others = {file.parts[0] for file in files} - SHARED
    assert {"cluster", "services", "tables"} < others
    imports = [(file, name) for file in files for name in re.findall(r"(?m)^ *(?:from|import) (\w+)", (TESTS / file).read_text())]
    assert [f"{file} imports {name}" for file, name in imports if name in others - {file.parts[0]}] == []
