"""Types the manual's example of expiry, and goes on until its row expires, for which a reader would wait a day."""

from pathlib import Path

import pytest
from lib.pages import Command, Page
from lib.reader import readers_shell
from lib.strom import ROOT

pytestmark: pytest.MarkDecorator = pytest.mark.smoke
EXPIRY: str = "strom.merge.expiry.ms"


def test_the_one_row_of_a_table_with_several_partitions_expires() -> None:
    page: Page = Page(Path(ROOT, "docs/how-to/merging.md"), [], "^strom get")
    commands: list[Command] = [part for part in page.parts if isinstance(part, Command)]
    first: int = next(place for place, command in enumerate(commands) if EXPIRY in command.line)
    create, produce, get = commands[first:first + 3]
    assert "sessions --partitions 4" in create.line
    # A lookup at a broker that has crashed fails too, but with another message.
    missing: Command = Command(get.line, ["strom: not found in topic sessions: ann"])
    with readers_shell() as shell:
        shell.run(Command("strom serve 2> strom.log &", ["strom ready"]))
        for command in create, produce, get:
            page.check(shell, command)
        shell.run(Command(f"strom config set --topic sessions {EXPIRY}=2000 --yes"))
        page.check(shell, missing)
        # The partitions take turns in being looked at first, so each expiry finds the empty ones in another order.
        for _ in range(3):
            page.check(shell, produce)
            page.check(shell, missing)
