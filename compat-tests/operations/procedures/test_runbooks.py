"""Types every example of the pages on clusters and their storage, and checks the output.

An example that runs `strom serve` itself gets a new shell. The others share the rehearsal cluster of docs/how-to/clusters.md.
`python -m operations.procedures.test_runbooks` puts the actual output of those others into the pages, for review.

The nodes of the rehearsal get another loopback address than 127.0.0.1. `old/strom` is the program in STROM_BEFORE, or else
the program under test, with its levels held back.
"""

import os
import re
import shlex
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import groupby
from pathlib import Path

import pytest
from lib.cluster import private_network
from lib.pages import Command, Page, Shell
from lib.reader import readers_shell
from lib.strom import ROOT, binary

# The rehearsal goes through the pages in this order.
PAGES = ["clusters", "backups", "lost-disks", "upgrades", "add-and-remove-brokers", "production", "object-stores", "diskless"]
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
    (r"active, leads \d+ partitions?", "active, leads SHARE"),
    (r"votes already", "votes now"),
    (r"\s+", " "),
]
# These report on work that the brokers do in the background.
REPORTS = r"^strom (cluster|tier) (status|verify)"


@dataclass
class Example:
    """A block of commands, with the blocks that continue it."""

    name: str
    page: Page
    commands: list[Command]
    has_own_broker: bool

    def run(self, shell: Shell, rewrites: bool = False) -> None:
        print(self.name, flush=True)
        for command in self.commands:
            if rewrites:
                self.page.rewrite(shell, command)
                self.page.save()
            else:
                self.page.check(shell, command)


def examples() -> Iterator[Example]:
    """A block continues the one before it, unless it starts a broker or uses the functions of the rehearsal."""
    for name in PAGES:
        page = Page(Path(ROOT, f"docs/how-to/{name}.md"), VARYING, REPORTS)
        found: list[Example] = []
        for is_block, parts in groupby(page.parts, lambda part: isinstance(part, Command)):
            if not is_block:
                continue
            block = [part for part in parts if isinstance(part, Command)]
            text = "\n".join(command.line for command in block)
            is_rehearsed, serves = bool(re.search(r"\b(start|stop|healthy)\b", text)), "strom serve" in text
            if found and not is_rehearsed and not serves:
                found[-1].commands += block
            else:
                found.append(Example(f"{name}-{len(found) + 1}", page, block, has_own_broker=serves and not is_rehearsed))
        assert found, f"{name}.md has no example"
        yield from found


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
    rehearsal = [example for example in examples() if not example.has_own_broker]
    with tempfile.TemporaryDirectory(prefix="strom-runbooks-") as folder:
        install_old(Path(folder))
        shell = Shell(Path(folder).resolve(), {HOST: SHORT_HOST if rewrites else f"{private_network()}.1"})
        try:
            for example in rehearsal:
                example.run(shell, rewrites)
        except AssertionError:
            shell.print_logs()
            raise
        finally:
            shell.close()
    print(f"runbooks: {sum(len(example.commands) for example in rehearsal)} commands print what the pages say")


@pytest.mark.smoke
@pytest.mark.parametrize("example", [example for example in examples() if example.has_own_broker], ids=lambda example: example.name)
def test_an_example_with_its_own_broker_works(example: Example) -> None:
    with readers_shell() as shell:
        example.run(shell)


def test_commands_print_what_the_runbooks_say(monkeypatch) -> None:
    monkeypatch.delenv("STROM_BEFORE", raising=False)
    type_pages(rewrites=False)


@pytest.mark.upgrade
def test_runbooks_with_a_release() -> None:
    type_pages(rewrites=False)


if __name__ == "__main__":
    type_pages(rewrites=True)
