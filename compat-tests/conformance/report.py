"""A run's verdicts as a report in Markdown, beside those of Apache Kafka.

`kafka.json` has a digest of each claim that has passed on Kafka, so a case counts as unconfirmed once its claim changes.
To write it from the JUnit files of runs on Kafka, of which a later one wins:

    python -m conformance.report 'Apache Kafka VERSION' FILE...
"""

import datetime
import hashlib
import json
import re
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
KAFKA = HERE / "kafka.json"


def area_of(statement: str) -> str:
    return statement.split("-")[0]


def digest(row: dict) -> str:
    return hashlib.sha256(row["claim"].encode()).hexdigest()[:8]


def text(value: str) -> str:
    """A broker's words as a table's cell, without any markup."""
    return re.sub(r"[\\`*_\[\]<>|&~]", r"\\\g<0>", "".join(letter if letter.isprintable() else " " for letter in value))


def table(*rows: list) -> list[str]:
    return ["| " + " | ".join(map(str, row)) + " |" for row in (rows[0], ["---"] * len(rows[0]), *rows[1:])] + [""]


def write(rows: list[dict], broker: str, facts: dict[str, str], path: str) -> None:
    kafka = json.loads(KAFKA.read_text())

    def is_confirmed(row: dict) -> bool:
        return digest(row) in kafka["passed"].get(row["id"], "").split()

    def counts(title: str, own: list[dict]) -> list:
        verdicts = [row["verdict"] for row in own]
        return [title, len(own), *map(verdicts.count, ("PASS", "FAIL", "SKIP")), sum(map(is_confirmed, own))]

    semantics = (HERE / "../../docs/internals/kafka-semantics.md").read_text()
    titles = {area: f"{title} ({area})" for title, area in re.findall(r"^## (.*) \(([A-Z]+)[,)]", semantics, re.MULTILINE)}
    areas = [counts(title, own) for area, title in titles.items() if (own := [row for row in rows if area_of(row["id"]) == area])]
    commit = subprocess.getoutput(f"git -C '{HERE}' describe --always --dirty 2> /dev/null") or "unknown"
    lines = [f"# Conformance of {text(broker)}", "", f"The cases of commit {commit} ran on {datetime.date.today()}.", ""]
    lines += table(["area", "cases", "passed", "failed", "skipped", f"passed on {kafka['broker']}"], *areas, counts("all", rows))
    if others := [row for row in rows if row["verdict"] != "PASS" or not is_confirmed(row)]:
        lines += ["## Cases that have not passed on both", "", "A case that Kafka has not confirmed states only what Strom does.", ""]
        lines += table(["statement", "claim", "verdict", "reason", "on Kafka"], *(
            [row["id"], text(row["claim"]), row["verdict"], text(row["why"]), "passed" if is_confirmed(row) else "Strom's own"]
            for row in others))
    lines += ["## The cluster, and its settings that are not defaults", ""]
    lines += table(["name", "value"], *([text(name), text(value)] for name, value in facts.items()))
    Path(path).write_text("\n".join(lines), encoding="utf-8")


if __name__ == "__main__":
    from conformance import junit

    passed: dict[str, str] = {}
    for each in junit.read(*sys.argv[2:]).values():
        if each["verdict"] == "PASS":
            passed[each["id"]] = f"{passed.get(each['id'], '')} {digest(each)}".strip()
    KAFKA.write_text(json.dumps({"broker": sys.argv[1], "passed": passed}, indent=1, sort_keys=True) + "\n")
