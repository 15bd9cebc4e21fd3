"""Rows for Flink and Spark, in the same SQL. The time of the JVMs counts together with the broker's, and their memory does not."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,import-untyped,no-untyped-call"
import contextlib
from collections.abc import Iterator
from typing import Any

import pyarrow.compute
from build import FLINK_21, SPARK_VERSIONS
from tables.engines.shells import BOUNDED, Flink, Spark, brokers

from .orders import changed, check
from .trial import Rows, Trial

ROWS: Rows = Rows()
COLUMNS: str = "id, customer, product, quantity, price"
#: Flink's primary keys must not be nullable.
KEYED_COLUMNS: str = COLUMNS.replace("id", "coalesce(id, 0)", 1)
#: Without the pause, a slow machine spends the whole interval on the next transaction's producer.
CHECKPOINTS: dict[str, str] = {"execution.checkpointing.interval": "1 s", "execution.checkpointing.min-pause": "1 s"}


@contextlib.contextmanager
def started(run: Any) -> Iterator[Any]:
    """All rows of an engine share its JVMs and a broker. A first job has loaded the classes for reading and writing."""
    shell, version = (Flink, FLINK_21) if run.case.key.endswith("flink") else (Spark, SPARK_VERSIONS[-1])
    with brokers(1, has_logins=True, program=run.broker.program) as cluster, shell(cluster, version) as engine:
        if isinstance(engine, Flink):
            engine.servers.task_managers = 1
        engine.batch("CREATE TABLE warming (id BIGINT)", "INSERT INTO warming VALUES (1)", "SELECT sum(id) FROM warming")
        yield engine


def engine_of(trial: Trial) -> Any:
    """Gives the trial the engine's broker and clocks."""
    engine: Any = trial.run.kept(started)
    trial.broker = engine.cluster.nodes[0]
    trial.api = engine.api
    trial.pids = [trial.broker.pid]
    trial.engine_pids = [each.pid for each in [engine.process, *(engine.servers.processes if isinstance(engine, Flink) else [])]]
    return engine


def with_copy(trial: Trial, rows: int = 0, **options: Any) -> str:
    """Writes the orders, and creates a second table with `COLUMNS` and so many changed orders. Returns its name."""
    trial.write()
    trial.write(changed(trial.orders.table.slice(0, rows).select(COLUMNS.split(", "))), f"{trial.topic}-copy", **options)
    return f"{trial.topic}-copy"


def copy_stream(trial: Trial, options: dict[str, str]) -> None:
    """Times a stream that ends behind the last order. `options` are those of its sink."""
    engine: Any = engine_of(trial)
    copy: str = with_copy(trial)
    with trial.timed():
        if isinstance(engine, Flink):
            hint: str = f"/*+ OPTIONS({', '.join(f'{name!r} = {value!r}' for name, value in options.items())}) */"
            engine.sql(f"INSERT INTO `{copy}` {hint} SELECT {COLUMNS} FROM `{trial.topic}` {BOUNDED}", settings=CHECKPOINTS)
        else:
            engine.stream(f"strom.`{trial.topic}`", COLUMNS.split(", "), f"strom.`{copy}`", {}, options)
    check(trial.read(copy), trial.orders.table)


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
    copy: str = with_copy(trial, primary_key="id")
    with trial.timed():
        engine.batch(f"INSERT INTO `{copy}` SELECT {KEYED_COLUMNS} FROM `{trial.topic}`")
    check(trial.read(copy), trial.orders.table)


@ROWS.add(10_000)
def stream(trial: Trial) -> None:
    """a stream copies a table"""
    copy_stream(trial, {"sink.delivery-guarantee": "at-least-once"})


@ROWS.add(10_000)
def stream_once(trial: Trial) -> None:
    """the same exactly once"""
    copy_stream(trial, {"sink.delivery-guarantee": "exactly-once", "sink.transactional-id-prefix": trial.topic})


@ROWS.add(5000, "rows")
def update(trial: Trial) -> None:
    """`UPDATE` of a tenth of the rows"""
    engine: Any = engine_of(trial)
    trial.write_keyed()
    country: str = trial.orders.all[0].country
    with trial.timed():
        engine.batch(f"UPDATE `{trial.topic}` SET quantity = quantity + 10 WHERE country = '{country}'")
    check(trial.read(), changed(trial.orders.having("country", country)), trial.orders.without("country", country))


@ROWS.add(10_000)
def overwrite(trial: Trial) -> None:
    """`INSERT OVERWRITE` of all rows"""
    engine: Any = engine_of(trial)
    copy: str = with_copy(trial, trial.count)
    with trial.timed():
        engine.batch(f"INSERT OVERWRITE `{copy}` SELECT {COLUMNS} FROM `{trial.topic}`")
    check(trial.read(copy), trial.orders.table)


@ROWS.add(20_000)
def delete(trial: Trial) -> None:
    """one day of a hundred"""
    engine: Any = engine_of(trial)
    trial.write()
    with trial.timed():
        engine.batch(f"DELETE FROM `{trial.topic}` WHERE `day` = DATE '{trial.day}'")
    check(trial.read(), trial.orders.without("day", trial.day))
