"""Verdicts as JUnit XML. A verdict is a row as `run --json` writes it."""

import re
from xml.etree import ElementTree

TAGS = {"FAIL": "failure", "SKIP": "skipped"}
#: What XML cannot hold. A reason can quote any text of a broker.
FORBIDDEN = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")


def write(rows, path):
    verdicts = [row["verdict"] for row in rows]
    root = ElementTree.Element("testsuites")
    suite = ElementTree.SubElement(
        root, "testsuite", name="conformance", tests=str(len(rows)), failures=str(verdicts.count("FAIL")), errors="0",
        skipped=str(verdicts.count("SKIP")), time=f"{sum(row['seconds'] for row in rows):.2f}")
    for row in rows:
        case = ElementTree.SubElement(suite, "testcase", classname=row["id"], name=row["claim"], time=str(row["seconds"]))
        if tag := TAGS.get(row["verdict"]):
            ElementTree.SubElement(case, tag, message=FORBIDDEN.sub(lambda found: ascii(found[0])[1:-1], row["why"]))
    ElementTree.indent(root)
    ElementTree.ElementTree(root).write(path, encoding="utf-8", xml_declaration=True)


def read(*paths):
    """The rows of these files, by their ids and claims."""
    rows = {}
    for case in (case for path in paths for case in ElementTree.parse(path).iter("testcase")):
        others = ((verdict, child.get("message")) for verdict, tag in TAGS.items() for child in case.iter(tag))
        verdict, why = next(others, ("PASS", ""))
        id, claim = case.get("classname"), case.get("name")
        rows[id, claim] = {"id": id, "claim": claim, "verdict": verdict, "why": why, "seconds": float(case.get("time"))}
    return rows


def merge(parts, cases, path):
    """Writes the verdicts that the files `parts` have for these pairs of id and claim. A case without one has failed."""
    rows, not_run = read(*parts), {"verdict": "FAIL", "why": "it was not run", "seconds": 0}
    write([rows.get((id, claim), {"id": id, "claim": claim} | not_run) for id, claim in cases], path)
