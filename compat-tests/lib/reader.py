"""The shell of somebody who reads the manual, and types its examples."""

import sys
import tempfile
from contextlib import contextmanager
from pathlib import Path

from .cluster import free_ports
from .pages import Command, Shell

PORTS = ["9092", "9093", "9094", "9644", "9645", "9646"]
# DuckDB's shell would download its extensions. This answers `duckdb -csv -c SQL` with the library and the installed ones.
DUCKDB = f"""#!{sys.executable}
import csv, sys
from lib.lake import duck
assert sys.argv[1:3] == ["-csv", "-c"], sys.argv
result = duck().execute(sys.argv[3])
csv.writer(sys.stdout, lineterminator="\\n").writerows([[column[0] for column in result.description], *result.fetchall()])
"""
# The Python of the tests has the package strom, pyarrow and DuckDB.
PYTHON = f'#!/bin/sh\nexec "{sys.executable}" "$@"\n'


@contextmanager
def readers_shell():
    """The pages rely on the default port, in whose place this shell has a free one."""
    with tempfile.TemporaryDirectory(prefix="strom-tutorials-") as folder:
        shell = Shell(Path(folder).resolve(), dict(zip(PORTS, map(str, free_ports(len(PORTS))))))
        try:
            for name, script in ("duckdb", DUCKDB), ("python3", PYTHON):
                (shell.folder / "bin" / name).write_text(script)
                (shell.folder / "bin" / name).chmod(0o755)
            shell.run(Command("export STROM_BOOTSTRAP=localhost:9092 STROM_LISTENERS=PLAINTEXT://localhost:9092"))
            yield shell
        except AssertionError:
            shell.print_logs()
            raise
        finally:
            shell.close()
