"""Types the example with which each how-to guide begins into a new shell, and compares the output with the page."""

from pathlib import Path

import pytest
from lib.pages import Command, Page
from lib.reader import readers_shell
from lib.strom import ROOT

pytestmark = pytest.mark.smoke
GUIDES = Path(ROOT, "docs/how-to")
# The guides that this file does not run, by the reason.
ELSEWHERE = {
    "procedures/test_runbooks.py runs the whole page":
        "clusters backups lost-disks upgrades add-and-remove-brokers production object-stores diskless",
    "test_applications.py runs the whole page": "applications consumers transactions queues schemas",
    "test_running.py runs the whole page": "tls security operations opentelemetry",
    "test_ten_tests.py runs the whole page": "ten-tests",
    "test_lake_pages.py runs the whole page": "lake",
    "needs a package, a container engine or Kubernetes": "installation containers helm",
    "needs another server, or a JVM": "flink spark junit lake-catalog",
}
# What differs from run to run: ids, times, who leads, and how far the others are behind.
VARYING = [
    (r"(?<![\w-])[\w-]{22}(?![\w-])", "ID"),
    (r"\d{4}-\d\d-\d\d[T ][\d:.]+Z?", "TIME"),
    (r"\d+s ago", "AGE"),
    (r"leader +\d+ in epoch \d+", "leader NODE"),
    (r"leader, broker", "voter, broker"),
    (r"(broker +(?:up|down|fenced|behind)) +\d+", r"\1 LAG"),
    (r"\s+", " "),
]
# These report on work that the brokers do in the background.
REPORTS = r"^strom \w+ (status|describe|verify)"


@pytest.mark.parametrize("name", sorted({path.stem for path in GUIDES.glob("*.md")} - set(" ".join(ELSEWHERE.values()).split())))
def test_a_guide_begins_with_an_example_that_works(name):
    page = Page(GUIDES / f"{name}.md", VARYING, REPORTS)
    assert any(command.output for command in page.opening), "the page has no example with output"
    with readers_shell() as shell:
        if not any("strom serve" in command.line for command in page.opening):
            shell.run(Command("strom serve --http 9644 2> strom.log &", ["strom ready"]))
        for command in page.opening:
            page.check(shell, command)
