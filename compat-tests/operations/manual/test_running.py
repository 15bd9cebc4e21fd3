"""Types all examples of the pages on securing and monitoring a broker and on its HTTP API, and compares the output."""

from pathlib import Path

import pytest
from lib.pages import Page
from lib.reader import readers_shell
from lib.strom import ROOT

pytestmark = pytest.mark.smoke
PAGES = [
    "how-to/tls", "how-to/security", "how-to/operations", "how-to/opentelemetry",
    "reference/http", "reference/api-rows", "reference/filters", "reference/mirror",
]
# Ids, cursors and times differ from run to run.
VARYING = [
    (r"cluster=[\w-]{22}", "cluster=ID"),
    (r'"(id|topicId|cursor|start)":"[\w-]+"', r'"\1":"ID"'),
    (r'"(timestamp|elapsedMs)":\d+', r'"\1":TIME'),
]


@pytest.mark.parametrize("name", PAGES)
def test_all_examples_of_a_page_work(name: str) -> None:
    page = Page(Path(ROOT, f"docs/{name}.md"), VARYING, repeated="^strom cluster status")
    assert page.command_count, "the page has no example"
    with readers_shell() as shell:
        page.run(shell)
