"""Runs the examples of the README, and types the first three tutorials into one shell, one after the other.

The test of Debezium in `java` runs the fourth tutorial.
"""

import os
import re
from pathlib import Path

import pytest
from lib.package import run_tests
from lib.pages import Command, Page
from lib.programs import passes
from lib.reader import readers_shell
from lib.strom import ROOT, binary

pytestmark = pytest.mark.smoke
TUTORIALS = ["first-broker", "three-brokers", "topic-as-table"]
# What differs from run to run: ids, who leads, and how far the others are behind.
VARYING = [(r"(cluster[= ]+)\S+", r"\1ID"), (r"leader +\d+ in epoch \d+", "leader NODE"), ("leader, broker", "voter, broker"),
           (r"(broker +up) +\d+", r"\1 LAG"), (r"\s+", " ")]


def readme_block(heading, language):
    section = Path(ROOT, "README.md").read_text().partition(f"\n## {heading}\n")[2].partition("\n## ")[0]
    (block,) = re.findall(rf"(?ms)^```{language}\n(.*?)\n```", section)
    return block


@pytest.mark.parametrize("heading", ["In the place of Kafka", "A topic as a table"], ids=["kafka", "table"])
def test_the_demo_of_the_readme_can_be_pasted(heading):
    with readers_shell() as shell:
        shell.run(Command("strom serve --http 9644 2> strom.log &", ["strom ready"]))
        printed = shell.run(Command(readme_block(heading, "sh")))
        assert printed == readme_block(heading, "text").splitlines(), "\n".join(printed)


def test_the_test_of_the_readme_passes(tmp_path):
    output = run_tests(tmp_path, readme_block("As the broker of a test suite", "python"))
    assert "\n1 passed in " in output, output


def test_the_tutorials_follow_one_another():
    with readers_shell() as shell:
        for name in TUTORIALS:
            Page(Path(ROOT, f"docs/tutorials/{name}.md"), VARYING, repeated="^strom cluster status").run(shell)
        assert shell.run(Command("jobs -r")) == [], "a broker is still running"


def test_the_scripts_in_examples_pass():
    passes("compat-tests/operations/manual/examples", STROM=os.path.abspath(binary()))
