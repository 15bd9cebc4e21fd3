"""Rows for the Python package. This process's time counts together with the broker's."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,import-untyped,no-untyped-call"
import sys
from typing import Any

import pyarrow
import strom

from ... import packages
from ...survey_table import DUCKDB
from .by_command import KEYED, STORED, change_a_tenth, flush
from .by_http import from_arrow, values_of
from .orders import changed, check
from .trial import INDEXED, LAKE, Rows, Trial

ROWS: Rows = Rows()
#: A program that prints the orders of a Lance data set as a stream of Arrow.
PRINT_LANCE: str = """
import sys, lance, pyarrow
table = lance.dataset(sys.argv[1]).to_table(["id", "customer", "quantity"])
with pyarrow.ipc.new_stream(sys.stdout.buffer, table.schema) as stream:
    stream.write(table)
"""


def query(trial: Trial, text: str) -> Any:
    """Times a query in which `orders` stands for the trial's table."""
    with trial.timed():
        return strom.sql(trial.url, text.replace("orders", f'"{trial.topic}"'))


def with_lake(trial: Trial, **options: Any) -> None:
    """Commits the orders to a lake table in a folder. A first read has imported pyiceberg."""
    trial.broker = trial.start(f"strom.lake.store=file://{trial.folder}/lake")
    trial.write(configs=LAKE, **options)
    flush(trial)
    strom.lake.read(trial.url, trial.topic, where="id = 0")


def python(trial: Trial, *words: object) -> bytes:
    """Runs a Python that has Lance."""
    return trial.execute("env", f"PYTHONPATH={packages.installed()}", sys.executable, *words)


def copy_to_lance(trial: Trial) -> None:
    python(trial, "-m", "strom.lake", "lance", trial.url, trial.topic, trial.folder / "copy.lance", "--once")


def check_lance(trial: Trial, *parts: Any) -> None:
    check(from_arrow(python(trial, "-c", PRINT_LANCE, trial.folder / "copy.lance")), *parts)


@ROWS.add(50_000, peer=DUCKDB)
def write(trial: Trial) -> None:
    """a table of Arrow"""
    table: Any = trial.orders.table
    with trial.timed():
        trial.write(table)
    check(trial.read(), table)
    trial.beside_duckdb(STORED)


@ROWS.add(10_000, peer=DUCKDB)
def write_keyed(trial: Trial) -> None:
    """the same with a primary key"""
    table: Any = trial.orders.table
    with trial.timed():
        trial.write(table, primary_key="id")
    check(trial.read(), table)
    trial.beside_duckdb(KEYED, "INSERT INTO orders FROM source")


@ROWS.add(2000, "rows", DUCKDB)
def write_columns(trial: Trial) -> None:
    """two columns of rows that exist"""
    trial.write_keyed()
    table: Any = changed(trial.orders.table)
    with trial.timed():
        trial.write(table.select(["id", "quantity"]))
    check(trial.read(), table)
    trial.beside_duckdb(KEYED, "INSERT INTO orders FROM source", "UPDATE orders SET quantity = source.quantity + 10 FROM source WHERE orders.id = source.id")


@ROWS.add(20_000, peer=DUCKDB)
def read(trial: Trial) -> None:
    """a table as Arrow"""
    trial.write()
    with trial.timed():
        found: Any = trial.read()
    check(found, trial.orders.table)
    trial.beside_duckdb(STORED, "FROM orders")


@ROWS.add(2000, "keys")
def index(trial: Trial) -> None:
    """`Index.get_many`"""
    trial.fill(*INDEXED)
    trial.await_index()
    keys: list[str] = [str(each.id) for each in trial.orders.all]
    with trial.timed():
        records: list[Any] = strom.Index(trial.url, trial.topic).get_many(keys)
    check(values_of(records), trial.orders.table)


@ROWS.add(10_000, "rows")
def read_keyed(trial: Trial) -> None:
    """the current rows of keys that were written twice"""
    trial.write(changed(trial.orders.table), primary_key="id")
    trial.write_keyed()
    with trial.timed():
        found: Any = trial.read()
    check(found, trial.orders.table)


@ROWS.add(50_000, peer=DUCKDB)
def sql(trial: Trial) -> None:
    """a sum for each country"""
    trial.write()
    text: str = "SELECT country, sum(quantity)::BIGINT AS quantity_sum FROM orders GROUP BY country ORDER BY country"
    sums: Any = trial.orders.table.group_by("country").aggregate([("quantity", "sum")]).sort_by("country")
    assert query(trial, text).to_pylist() == sums.to_pylist(), "wrong sums"
    trial.beside_duckdb(STORED, text)


@ROWS.add(10_000)
def sql_key(trial: Trial) -> None:
    """one row, by a condition on the primary key"""
    trial.write_keyed()
    wanted: Any = trial.sample(1)
    check(query(trial, f"SELECT * FROM orders WHERE id = {wanted['id'][0]}"), wanted)


@ROWS.add(1000, "texts", DUCKDB)
def sql_list(trial: Trial) -> None:
    """`IN (…)` over 200,000 orders"""
    trial.some_orders(200_000)
    trial.write()
    customers: list[str] = trial.sample(trial.count)["customer"].to_pylist()
    text: str = f"SELECT * FROM orders WHERE customer IN ({', '.join(map(repr, customers))})"
    check(query(trial, text), trial.orders.having("customer", *customers))
    trial.beside_duckdb(STORED, text)


@ROWS.add(20_000)
def overwrite(trial: Trial) -> None:
    """one day of a hundred"""
    trial.write()
    day: Any = changed(trial.orders.having("day", trial.day))
    with trial.timed():
        strom.overwrite(trial.url, trial.topic, day, f"day = '{trial.day}'")
    check(trial.read(), day, trial.orders.without("day", trial.day))


@ROWS.add(10_000, "rows")
def delete_keyed(trial: Trial) -> None:
    """one day of a table with a primary key"""
    trial.write_keyed()
    with trial.timed():
        strom.delete(trial.url, trial.topic, f"day = '{trial.day}'")
    check(trial.read(), trial.orders.without("day", trial.day))


@ROWS.add(20_000)
def lake_read(trial: Trial) -> None:
    """a lake table, through the broker's catalog"""
    with_lake(trial)
    with trial.timed():
        found: Any = strom.lake.read(trial.url, trial.topic)
    check(found, trial.orders.table)


@ROWS.add(20_000)
def lake_follow(trial: Trial) -> None:
    """the same as a stream of batches"""
    with_lake(trial)
    with trial.timed():
        batches: list[Any] = list(strom.lake.follow(trial.url, trial.topic, wait=False))
    check(pyarrow.concat_tables(each.rows for each in batches), trial.orders.table)


@ROWS.add(20_000)
def lance(trial: Trial) -> None:
    """a new process copies a lake table to Lance"""
    with_lake(trial)
    packages.installed()
    with trial.timed():
        copy_to_lance(trial)
    check_lance(trial, trial.orders.table)


@ROWS.add(10_000, "rows")
def lance_upserts(trial: Trial) -> None:
    """such a copy gets the changes of a tenth of an upsert table"""
    with_lake(trial, primary_key="id")
    copy_to_lance(trial)
    expected: list[Any] = change_a_tenth(trial)
    flush(trial)
    with trial.timed():
        copy_to_lance(trial)
    check_lance(trial, *expected)
