"""Types the commands of docs/how-to/runbooks.md and the pages that it lists into one shell, and checks their output.

`python -m operations.procedures.test_runbooks` puts the actual output into the pages, for review.

The nodes get another loopback address than 127.0.0.1. `old/strom` is the program in STROM_BEFORE, or else
the program under test, with its levels held back.
"""

import os
import shlex
import tempfile
from pathlib import Path

import pytest
from lib.cluster import private_network
from lib.pages import Page, Shell
from lib.strom import ROOT, binary

PAGES = ["runbooks", "backups", "lost-disks", "upgrades", "add-and-remove-brokers"]
HOST = "127.0.0.1"
# As long as HOST, so that the columns of tables stay in line.
SHORT_HOST = "127.9.8.7"
# What differs from run to run: ids, times, the working directory, who leads, how far the others are behind,
# and whether the quorum has grown by itself before add-voter.
VARYING = [
    (r"(?<![\w-])[\w-]{22}(?![\w-])", "ID"),
    (r"\d{4}-\d\d-\d\dT[\d:.]+Z", "TIME"),
    (r"leader +\d+ in epoch \d+", "leader NODE"),
    (r"leader, broker", "voter, broker"),
    (r"(broker +(?:up|down|fenced|behind)) +\d+", r"\1 LAG"),
    (r"[23] partitions moved", "SHARE moved"),
    (r"votes already", "votes now"),
    (r"\s+", " "),
]


def install_old(folder: Path) -> None:
    """Makes the program `old/strom`."""
    (folder / "old").mkdir()
    program, old = os.path.abspath(binary()), folder / "old/strom"
    if os.environ.get("STROM_BEFORE"):
        old.symlink_to(os.path.abspath(os.environ["STROM_BEFORE"]))
    else:
        old.write_text(f'#!/bin/sh\nexec {shlex.quote(program)} "$@" --override strom.feature.upgrade.enable=false\n')
        old.chmod(0o755)


def type_pages(rewrites: bool) -> None:
    pages = [Page(Path(ROOT, f"docs/how-to/{name}.md"), VARYING, repeated="^strom cluster status") for name in PAGES]
    with tempfile.TemporaryDirectory(prefix="strom-runbooks-") as folder:
        install_old(Path(folder))
        shell = Shell(Path(folder).resolve(), {HOST: SHORT_HOST if rewrites else f"{private_network()}.1"})
        try:
            for page in pages:
                page.run(shell, rewrites)
        except AssertionError:
            shell.print_logs()
            raise
        finally:
            shell.close()
    print(f"runbooks: {sum(page.command_count for page in pages)} commands print what the pages say")


def test_commands_print_what_the_runbooks_say(monkeypatch) -> None:
    monkeypatch.delenv("STROM_BEFORE", raising=False)
    type_pages(rewrites=False)


@pytest.mark.upgrade
def test_runbooks_with_a_release() -> None:
    type_pages(rewrites=False)


if __name__ == "__main__":
    type_pages(rewrites=True)
