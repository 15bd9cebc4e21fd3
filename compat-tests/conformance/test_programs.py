"""The options of `run` and `on-strom`."""

import json
import re
from xml.etree import ElementTree

import pytest
from conformance import junit
from lib.cluster import free_ports
from lib.commands import strom
from lib.programs import passes
from lib.strom import Broker

RUN = "compat-tests/conformance/run"


@pytest.mark.parametrize("line", ["run --only nothing-at-all", "run --list --case F-7,F-999", "on-strom --area NOTHING"])
def test_a_selection_of_nothing_fails(line):
    with pytest.raises(AssertionError, match="no case"):
        passes(*f"compat-tests/conformance/{line}".split(), BOOTSTRAP="127.0.0.1:1")


def test_junit_has_the_verdicts_of_a_run_that_passes_or_fails(broker, tmp_path):
    options = "--case", "F-7", "--junit", tmp_path / "xml", "--json", tmp_path / "json"
    passes(RUN, *options, "--accept-changes", BOOTSTRAP=broker.bootstrap)
    assert list(junit.read(tmp_path / "xml").values()) == json.loads((tmp_path / "json").read_text())
    with pytest.raises(AssertionError, match="0 passed"):
        passes(RUN, *options, "--accept-changes", BOOTSTRAP=f"127.0.0.1:{next(free_ports(1))}")
    assert {row["verdict"] for row in junit.read(tmp_path / "xml").values()} == {"FAIL"}


def test_nothing_runs_by_mistake_and_a_report_names_the_broker(tmp_path):
    with Broker(["num.partitions=2", "delegation.token.secret.key=very-secret"]) as broker:
        assert "usage:" in passes(RUN, "--help", BOOTSTRAP=broker.bootstrap)
        for words, address, complaint in [
            (["--cases", "F-7"], broker.bootstrap, "unrecognized arguments"),
            (["--case", "F-7"], "", "set BOOTSTRAP"),
            (["--case", "F-7", "--report", tmp_path / "report"], broker.bootstrap, "needs --broker"),
        ]:
            with pytest.raises(AssertionError, match=complaint):
                passes(RUN, *words, BOOTSTRAP=address)
        assert "t-" not in strom(broker, "topic", "list")
        passes(RUN, "--case", "F-7", "--report", tmp_path / "report", "--broker", "Strom <b> 1", BOOTSTRAP=broker.bootstrap)
        topics = strom(broker, "topic", "list")
        with pytest.raises(AssertionError, match="The cluster has topics"):
            passes(RUN, "--case", "F-7", BOOTSTRAP=broker.bootstrap)
        assert strom(broker, "topic", "list") == topics
    report = (tmp_path / "report").read_text()
    assert report.startswith(r"# Conformance of Strom \<b\> 1") and "passed on Apache Kafka" in report
    assert re.search(r"^\| Fetch \(F\) \| ([1-9]) \| \1 \| 0 \| 0 \| \1 \|$", report, re.MULTILINE)
    assert "| num.partitions | 2 |" in report and "very-secret" not in report and "log.segment.bytes" not in report


def test_merged_junit_holds_any_reason_and_fails_a_case_that_was_not_run(tmp_path):
    for verdict, why in ("PASS", ""), ("SKIP", "needs RESTART"), ("FAIL", '<"é">\n\0\udcff'):
        junit.write([{"id": "F-7", "claim": verdict, "verdict": verdict, "why": why, "seconds": 0.5}], tmp_path / verdict)
    junit.merge(list(tmp_path.iterdir()), [("F-7", claim) for claim in ("PASS", "SKIP", "FAIL", "lost")], tmp_path / "all")
    (suite,) = ElementTree.parse(tmp_path / "all").getroot()
    assert [suite.get(name) for name in ("tests", "failures", "skipped", "time")] == ["4", "2", "1", "1.50"]
    assert [[(child.tag, child.get("message")) for child in case] for case in suite] == [
        [], [("skipped", "needs RESTART")], [("failure", '<"é">\n\\x00\\udcff')], [("failure", "it was not run")]]
