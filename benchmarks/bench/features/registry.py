"""Look-ups of schemas by id in a second, and memory with 10,000 schemas, beside other registries.

Each registry gets those of the same Avro schemas that it lacks, one for each subject. Then wrk, with one thread, asks
for random ids. Memory is the resident set after that: for Strom that of the whole broker.
CPU and memory include the children of a process.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="no-untyped-call"
import http.client
import json
import math
import re
import shutil
import subprocess
import tempfile
from contextlib import closing
from pathlib import Path
from typing import Any

from .. import proc
from . import Figures

TYPES = ["string", "long", ["null", "string"], "double", "boolean"]
REQUESTS = 'request = function() return wrk.format("GET", "/schemas/ids/" .. math.random({}, {})) end'


def schema(number: int) -> str:
    """A record of 20 fields, in about 800 bytes."""
    fields = [{"name": f"field_{index}", "type": TYPES[index % len(TYPES)]} for index in range(20)]
    return json.dumps({"type": "record", "name": f"Event{number}", "namespace": "com.example", "fields": fields})


def fill(address: str, count: int) -> list[int]:
    """Returns the first id and the last."""
    def ask(path: str, body: object = None) -> Any:
        method, text = ("POST", json.dumps(body)) if body else ("GET", None)
        connection.request(method, path, text, {"Content-Type": "application/vnd.schemaregistry.v1+json"})
        answer = connection.getresponse()
        assert answer.status == 200, f"{answer.status} to {method} {path}: {answer.read()!r}"
        return json.loads(answer.read())

    with closing(http.client.HTTPConnection(address, timeout=60)) as connection:
        subjects, known = [f"events-{number}-value" for number in range(count)], set(ask("/subjects"))
        for number, subject in enumerate(subjects):
            if subject not in known:
                ask(f"/subjects/{subject}/versions", {"schema": schema(number)})
        return [ask(f"/subjects/{subject}/versions/1")["id"] for subject in (subjects[0], subjects[-1])]


def processes(parent: int) -> list[int]:
    pids = [parent]
    for pid in pids:
        pids.extend(int(child) for path in Path(f"/proc/{pid}/task").glob("*/children") for child in path.read_text().split())
    return pids


def measure(run: Any, given: Any) -> Figures:
    assert shutil.which("wrk"), "there is no wrk: install Debian's package of that name"
    address, pid = run.broker.admin, run.broker.pid
    with tempfile.NamedTemporaryFile("w", suffix=".lua") as script:
        print(REQUESTS.format(*fill(address, given.schemas)), file=script, flush=True)
        command = ["wrk", "-t1", f"-c{given.connections}", f"-d{math.ceil(given.seconds)}s", "-s", script.name, f"http://{address}"]
        before = proc.look(processes(pid))
        report = subprocess.run(command, capture_output=True, text=True, check=True).stdout
        spent = proc.between(before, proc.look(processes(pid)))["broker_cpu_seconds"]
    found = re.search(r"(\d+) requests in.*Requests/sec:\s+(\S+)", report, re.DOTALL)
    assert found and "Non-2xx" not in report and "Socket errors" not in report, f"look-ups have failed: {report}"
    yield "look-ups/s", float(found[2])
    yield "µs of CPU for each", spent / int(found[1]) * 1e6
    yield "RSS, MiB", sum(proc.memory(each)["rss_mib"] for each in processes(pid))
