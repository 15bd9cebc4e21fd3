"""The survey times every feature through each interface, at a usual size and at ten times that.

Each interface is a module with a list of rows. A row prepares its data, times one job, and checks the answer.
"""
# The library of the benchmarks is not typed.
# mypy: disable-error-code="no-untyped-call"
import importlib
import tempfile
import traceback
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from ... import tools
from ...brokers import Running
from ...survey_table import FACTOR, INTERFACES, KAFKA
from .orders import Orders
from .trial import Row, Trial

#: The most characters of a failure that the table shows.
MAX_FAILURE: int = 160


def rows_of(interface: str) -> list[Row]:
    return list(importlib.import_module(f"{__name__}.{INTERFACES[interface]}").ROWS)


def chosen(interface: str, names: str) -> list[Row]:
    """The rows whose keys begin with the words of one of these names; without a name, all."""
    def matches(row: Row, name: str) -> bool:
        return not name or f"{row.key}-".startswith(f"{name}-")

    for name in filter(None, names.split(",")):
        if not any(matches(row, name) for each in INTERFACES for row in rows_of(each)):
            raise SystemExit(f"the survey has no row {name}")
    return [row for row in rows_of(interface) if any(matches(row, name) for name in names.split(","))]


def outcome(run: Any, given: Any, interface: str, row: Row, count: int) -> dict[str, Any]:
    """The cost of a row at one size, or why it has failed."""
    try:
        with tempfile.TemporaryDirectory(dir=run.place) as folder, Trial(
                run, interface, Path(folder), count, Orders(given.seed, count, Path(run.place))) as trial:
            row.job(trial)
            return trial.cost
    except Exception as problem:
        tools.say(traceback.format_exc(limit=-3)[-2000:])
        return {"failure": " ".join((str(problem) or repr(problem)).split())[:MAX_FAILURE]}


def measure(run: Any, given: Any) -> Iterator[tuple[str, dict[str, Any]]]:
    interface: str = run.case.key.removeprefix("survey-")
    for row in chosen(interface, given.rows):
        if isinstance(run.broker, Running) and row.peer != KAFKA:
            continue
        tools.say(f"  {row.key}")
        usual: int = max(2, row.usual * given.percent // 100)
        yield row.key, {"title": row.title, "unit": row.unit, "count": usual, "peer": row.peer,
                        "costs": [outcome(run, given, interface, row, count) for count in (usual, FACTOR * usual)]}
