"""The inputs of the survey: orders whose ids and contents follow a seed, in the forms that the interfaces take."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,import-untyped,no-untyped-call"
import datetime
import functools
import gc
import io
import random
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple

import duckdb
import pyarrow
import pyarrow.compute
import pyarrow.json

from ...orders import Order, as_json, order

FIRST_DAY: datetime.date = datetime.date(2024, 1, 1)
#: The orders are spread over so many days, one day after the other.
DAYS: int = 100
#: The columns that a check compares, because every interface gives them the same types.
COMPARED: Any = pyarrow.schema({"id": pyarrow.int64(), "customer": pyarrow.string(), "quantity": pyarrow.int64()})


class Orders(NamedTuple):
    """Each form is made once in a run. Files lie in `place`."""

    seed: int
    total: int
    place: Path

    @property
    def all(self) -> list[Order]:
        return generated(self.seed, self.total)

    @property
    def table(self) -> Any:
        """In Arrow, with a further column `day`."""
        return as_table(self.seed, self.total)

    def having(self, column: str, *values: object) -> Any:
        return self.table.filter(pyarrow.compute.field(column).isin(values))

    def without(self, column: str, *values: object) -> Any:
        return self.table.filter(~pyarrow.compute.field(column).isin(values))

    def over_days(self, days: int) -> Any:
        return with_days(self.table.drop_columns("day"), days)

    @property
    def lines(self) -> Path:
        """A line for each order: its id, a tab, and its JSON."""
        return self.file("txt", lambda path: path.write_bytes(b"".join(b"%d\t%b\n" % (each.id, as_json(each)) for each in self.all)))

    @property
    def csv(self) -> Path:
        return self.file("csv", functools.partial(export, self.table))

    @property
    def json(self) -> Path:
        return self.file("json", functools.partial(export, self.table))

    def file(self, suffix: str, write: Callable[[Path], object]) -> Path:
        path: Path = self.place / f"orders-{self.seed}-{self.total}.{suffix}"
        if not path.exists():
            write(path)
        return path


@functools.cache
def generated(seed: int, count: int) -> list[Order]:
    chance: random.Random = random.Random(seed)
    # The collector would go through all orders again and again, also while a row of Python is timed.
    gc.disable()
    made: list[Order] = [order(chance, number) for number in chance.sample(range(10 * count), count)]
    gc.freeze()
    gc.enable()
    return made


@functools.cache
def as_table(seed: int, count: int) -> Any:
    columns: dict[str, Any] = {name: pyarrow.array(values) for name, values in zip(Order._fields, zip(*generated(seed, count)))}
    return with_days(pyarrow.table(columns | {"created": columns["created"].cast(pyarrow.timestamp("ms"))}), DAYS)


def with_days(table: Any, days: int) -> Any:
    first: int = (FIRST_DAY - datetime.date(1970, 1, 1)).days
    count: int = len(table)
    numbers: Any = pyarrow.array([first + number * days // count for number in range(count)], pyarrow.int32())
    return table.append_column("day", numbers.cast(pyarrow.date32()))


def export(table: Any, path: Path) -> None:
    """Writes a file in the format that its suffix names."""
    duckdb.connect().register("source", table).execute(f"COPY source TO '{path}'")


def changed(table: Any) -> Any:
    """The same orders with other quantities."""
    return table.set_column(table.column_names.index("quantity"), "quantity", pyarrow.compute.add(table["quantity"], 10))


def from_json(lines: bytes, columns: Any = COMPARED) -> Any:
    options: Any = pyarrow.json.ParseOptions(explicit_schema=columns, unexpected_field_behavior="ignore")
    return pyarrow.json.read_json(io.BytesIO(lines), parse_options=options)


def from_texts(column: Any) -> Any:
    """The orders in a column of JSON."""
    return from_json("\n".join(column.to_pylist()).encode())


def check(found: Any, *parts: Any) -> None:
    """Fails unless a table has just the rows of these parts, in any order."""
    def comparable(*tables: Any) -> Any:
        return pyarrow.concat_tables(each.select(COMPARED.names).cast(COMPARED) for each in tables).sort_by("id")

    assert len(found) == sum(map(len, parts)), f"{len(found):,} rows instead of {sum(map(len, parts)):,}"
    assert comparable(found).equals(comparable(*parts)), "the rows have wrong values"
