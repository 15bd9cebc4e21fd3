"""The program under test, with long fetches."""

import subprocess
from pathlib import Path

import pytest
from lib.strom import binary


@pytest.fixture(scope="module", params=["plain_locks", "delayed_locks"])
def program(request, tmp_path_factory) -> str:
    """A script that stands for `strom`. With `delayed_locks`, the brokers' threads are also delayed at their locks."""
    script, library = tmp_path_factory.mktemp("wakeups") / "strom", ""
    if request.param == "delayed_locks":
        source, library = Path(__file__).with_name("delayed-locks.c"), script.with_name("delayed-locks.so")
        subprocess.run(["cc", "-shared", "-fPIC", "-O1", "-o", library, source, "-ldl"], check=True)
    strom = Path(binary()).absolute()
    script.write_text(f"""#!/bin/sh
[ "$1" = serve ] || exec "{strom}" "$@"
shift
LD_PRELOAD="$LD_PRELOAD {library}" exec "{strom}" serve --override replica.fetch.wait.max.ms=30000 "$@"
""")
    script.chmod(0o755)
    return str(script)
