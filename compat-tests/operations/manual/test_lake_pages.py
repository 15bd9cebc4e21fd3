"""Types all examples of the pages on lake tables and their columns, and compares the output with the pages."""

from pathlib import Path

import pytest
from lib.pages import Command, Page
from lib.reader import readers_shell
from lib.strom import ROOT

pytestmark: pytest.MarkDecorator = pytest.mark.smoke
# What differs from run to run: times, the sizes of files, and the ids in a table's location.
VARYING: list[tuple[str, str]] = [
    (r"\d{4}-\d\d-\d\dT[\d:.]+Z", "TIME"),
    (r"[\d.]+ KiB", "SIZE"),
    (r"s3://strom-\d+/(\w+)-[0-9a-f-]{36}", r"LOCATION OF \1"),
    (r"\s+", " "),
]


@pytest.mark.parametrize("name", ["how-to/lake", "reference/lake-columns"])
def test_all_examples_of_a_page_work(name: str) -> None:
    page: Page = Page(Path(ROOT, f"docs/{name}.md"), VARYING, repeated="^strom lake status")
    assert any(command.output for command in page.opening), "the page has no example with output"
    with readers_shell() as shell:
        shell.run(Command("strom serve --http 9644 2> strom.log &", ["strom ready"]))
        page.run(shell)
