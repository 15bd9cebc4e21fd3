"""Rows for the Python package. This process's time counts together with the broker's."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,import-untyped,no-untyped-call"
from typing import Any

import pyarrow.compute
import strom

from ...survey_table import DUCKDB
from .by_command import KEYED, STORED
from .orders import changed, check
from .trial import Rows, Trial

ROWS: Rows = Rows()


def query(trial: Trial, text: str) -> Any:
    """Times a query in which `orders` stands for the trial's table."""
    with trial.timed():
        return strom.sql(trial.url, text.replace("orders", f'"{trial.topic}"'))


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
    customers: Any = trial.sample(trial.count)["customer"]
    text: str = f"SELECT * FROM orders WHERE customer IN ({', '.join(map(repr, customers.to_pylist()))})"
    check(query(trial, text), trial.orders.table.filter(pyarrow.compute.field("customer").isin(customers)))
    trial.beside_duckdb(STORED, text)


@ROWS.add(20_000)
def overwrite(trial: Trial) -> None:
    """one day of a hundred"""
    trial.write()
    day: Any = changed(trial.orders.of_day(trial.day))
    with trial.timed():
        strom.overwrite(trial.url, trial.topic, day, f"day = '{trial.day}'")
    check(trial.read(), day, trial.orders.without_day(trial.day))


@ROWS.add(10_000, "rows")
def delete_keyed(trial: Trial) -> None:
    """one day of a table with a primary key"""
    trial.write_keyed()
    with trial.timed():
        strom.delete(trial.url, trial.topic, f"day = '{trial.day}'")
    check(trial.read(), trial.orders.without_day(trial.day))
