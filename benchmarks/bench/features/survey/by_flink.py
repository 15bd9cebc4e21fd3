"""Rows for Flink: those that it shares with Spark, and the joins that only its connector has."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,import-untyped,no-untyped-call"
from typing import Any

from tables.engines.figures import record_count
from tables.engines.shells import BOUNDED, FORCE

from . import by_engines
from .by_engines import engine_of
from .orders import check
from .trial import PATIENCE, Rows, Trial

ROWS: Rows = Rows(by_engines.ROWS)
#: The settings of a table that has nothing but inserts, which a delta join of Flink 2.1 needs.
FIRST_ROWS: dict[str, str] = {"strom.merge": "first", "strom.deletes": "ignore", "strom.changes": "true"}
INSERT_ONLY: str = "/*+ OPTIONS('scan.insert-only' = 'true') */"


def with_halves(trial: Trial, **options: Any) -> tuple[str, str]:
    """Writes the orders' customers and their quantities to two tables, and creates an empty one for both. Returns the two in SQL."""
    trial.write(trial.orders.table.slice(0, 0).select(["id", "customer", "quantity"]), primary_key="id")
    for column in "customer", "quantity":
        trial.write(trial.orders.table.select(["id", column]), f"{trial.topic}-{column}", primary_key="id", **options)
        trial.until(lambda: len(trial.read(f"{trial.topic}-{column}", filter=f"id = {trial.orders.all[-1].id}")), "the index")
    return f"`{trial.topic}-customer`", f"`{trial.topic}-quantity`"


@ROWS.add(2000)
def join_lookup(trial: Trial) -> None:
    """a lookup join asks for the row of each order"""
    flink: Any = engine_of(trial)
    left, right = with_halves(trial)
    with trial.timed():
        flink.batch(f"INSERT INTO `{trial.topic}` SELECT a.id, customer, quantity FROM (SELECT *, PROCTIME() AS t FROM {left} {BOUNDED}) AS a "
                    f"JOIN {right} FOR SYSTEM_TIME AS OF a.t AS b ON a.id = b.id")
    check(trial.read(), trial.orders.table)


@ROWS.add(2000)
def join_delta(trial: Trial) -> None:
    """a delta join of two merged tables"""
    flink: Any = engine_of(trial)
    left, right = with_halves(trial, configs=FIRST_ROWS)
    statement: str = (f"INSERT INTO `{trial.topic}` SELECT a.id, customer, quantity "
                      f"FROM {left} {INSERT_ONLY} AS a JOIN {right} {INSERT_ONLY} AS b ON a.id = b.id")
    with trial.timed(), flink.start(statement, settings=FORCE, has_checkpoints=False) as job:
        # It finds each pair from both sides.
        job.until(lambda: record_count(trial.api, trial.topic) >= 2 * trial.count, "the joined rows", PATIENCE)
    check(trial.read(), trial.orders.table)
