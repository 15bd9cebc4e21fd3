"""Rows for Flink and Spark, in the same SQL. The time of the JVMs counts together with the broker's, and their memory does not."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,import-untyped,no-untyped-call"
import contextlib
from collections.abc import Iterator
from typing import Any

import pyarrow.compute
from build import FLINK_21, SPARK_VERSIONS
from tables.engines.shells import Flink, Spark, brokers

from ... import proc
from .orders import changed, check
from .trial import Rows, Trial

ROWS: Rows = Rows()
COLUMNS: str = "id, customer, product, quantity, price"


@contextlib.contextmanager
def started(run: Any) -> Iterator[Any]:
    """All rows of an engine share its JVMs and a broker. A first job has loaded the classes for reading and writing."""
    shell, version = (Flink, FLINK_21) if run.case.key.endswith("flink") else (Spark, SPARK_VERSIONS[-1])
    with brokers(1, has_logins=True, program=run.broker.program) as cluster, shell(cluster, version) as engine:
        engine.batch("CREATE TABLE warming (id BIGINT)", "INSERT INTO warming VALUES (1)", "SELECT sum(id) FROM warming")
        yield engine


def engine_of(trial: Trial) -> Any:
    """Gives the trial the engine's broker and clocks."""
    engine: Any = trial.run.kept(started)
    trial.broker = engine.cluster.nodes[0]
    trial.api = engine.api
    trial.pids = [trial.broker.pid]
    jvms: list[Any] = [engine.process, *(engine.servers.processes if isinstance(engine, Flink) else [])]
    trial.client_seconds = lambda: sum(proc.cpu_clock(each.pid) for each in jvms)
    return engine


@ROWS.add(20_000)
def read(trial: Trial) -> None:
    """sums over five columns"""
    engine: Any = engine_of(trial)
    trial.write()
    with trial.timed():
        found: Any = engine.batch(f"SELECT sum(id), sum(quantity), max(customer), max(product), max(price) FROM `{trial.topic}`")
    assert found[0][:2] == [pyarrow.compute.sum(trial.orders.table[name]).as_py() for name in ("id", "quantity")], "wrong sums"


@ROWS.add(10_000)
def write_keyed(trial: Trial) -> None:
    """a copy into a table with a primary key"""
    engine: Any = engine_of(trial)
    trial.write()
    trial.write(changed(trial.orders.table.slice(0, 1).select(COLUMNS.split(", "))), f"{trial.topic}-copy", primary_key="id")
    with trial.timed():
        engine.batch(f"INSERT INTO `{trial.topic}-copy` SELECT {COLUMNS.replace('id', 'coalesce(id, 0)')} FROM `{trial.topic}`")
    check(trial.read(f"{trial.topic}-copy"), trial.orders.table)


@ROWS.add(10_000)
def overwrite(trial: Trial) -> None:
    """`INSERT OVERWRITE` of all rows"""
    engine: Any = engine_of(trial)
    trial.write()
    trial.write(changed(trial.orders.table.select(COLUMNS.split(", "))), f"{trial.topic}-copy")
    with trial.timed():
        engine.batch(f"INSERT OVERWRITE `{trial.topic}-copy` SELECT {COLUMNS} FROM `{trial.topic}`")
    check(trial.read(f"{trial.topic}-copy"), trial.orders.table)


@ROWS.add(20_000)
def delete(trial: Trial) -> None:
    """one day of a hundred"""
    engine: Any = engine_of(trial)
    trial.write()
    with trial.timed():
        engine.batch(f"DELETE FROM `{trial.topic}` WHERE `day` = DATE '{trial.day}'")
    check(trial.read(), trial.orders.without_day(trial.day))
