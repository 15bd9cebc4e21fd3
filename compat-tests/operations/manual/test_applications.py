"""Types all examples of the pages for those who write applications, and compares the output with the pages."""

import re
from pathlib import Path

import pytest
from lib.pages import Command, Page
from lib.reader import readers_shell
from lib.strom import ROOT

pytestmark = pytest.mark.smoke
PAGES = ["how-to/applications", "how-to/consumers", "how-to/transactions", "how-to/queues", "how-to/schemas", "reference/command-line"]
# What differs from run to run: the cluster's id, and times.
VARYING = [(r"cluster=\S+", "cluster=ID"), (r"\d{4}-\d\d-\d\dT[\d:.]+Z", "TIME"), (r"\s+", " ")]
# These report on work that the broker does in the background.
REPORTS = r"^strom group describe"


@pytest.mark.parametrize("name", PAGES)
def test_all_examples_of_a_page_work(name):
    page = Page(Path(ROOT, f"docs/{name}.md"), VARYING, REPORTS)
    assert any(command.output for command in page.opening), "the page has no example with output"
    with readers_shell() as shell:
        if not any("strom serve" in command.line for command in page.opening):
            shell.run(Command("strom serve --http 9644 2> strom.log &", ["strom ready"]))
        page.run(shell)


def test_the_application_in_python_prints_what_the_page_says():
    page = Page(Path(ROOT, "docs/how-to/applications.md"), VARYING, REPORTS)
    program, output = re.search(r"(?ms)^```python\n(.*?)^```.*?^```text\n(.*?)^```", page.path.read_text()).groups()
    lines = output.splitlines()
    with readers_shell() as shell:
        for command in page.opening:
            page.check(shell, command)
        (shell.folder / "orders.py").write_text(shell.localized(program))
        # The program never ends, so it runs in the background until the shell is closed.
        assert shell.run(Command(f"head -n {len(lines)} < <(python3 -u orders.py)")) == lines
