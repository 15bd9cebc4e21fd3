"""Random changes of the rows and the columns of the table `things`, and the comparison of a lake table with it."""

import datetime
import decimal
import json
import random
import re
import struct
from typing import Any, NamedTuple

from .postgres import Postgres

Row = dict[str, Any]


class Kind(NamedTuple):
    """A type of PostgreSQL: an expression for a value of it, a default, and the types that it is changed to."""

    value: str
    default: str
    successors: tuple[str, ...] = ()


# Debezium's schemas tell each of these types from its successors.
KINDS: dict[str, Kind] = {
    "integer": Kind("{n}", "7", ("bigint", "text", "numeric")),
    "bigint": Kind("{n}", "0", ("integer", "text")),
    "text": Kind("'Zoë {n}'", "'active'"),
    "boolean": Kind("{n} % 2 = 0", "true", ("text",)),
    "double precision": Kind("{n} / 7.0", "1.5", ("real",)),
    "real": Kind("{n} / 4.0", "0.5", ("double precision",)),
    "numeric": Kind("{n} / 100.0", "2.25", ("text",)),
    "numeric(12,4)": Kind("{n} / 7.0", "1.0001", ("numeric(12,2)", "numeric(20,4)")),
    "numeric(12,2)": Kind("{n} / 7.0", "1.01", ("numeric(12,4)",)),
    "numeric(20,4)": Kind("{n} / 7.0", "1.0001"),
    "date": Kind("date '2020-01-01' + {n}", "'2001-02-03'", ("timestamp(6)",)),
    "timestamp(6)": Kind("timestamp '2020-01-01' + {n} * interval '1.000123 s'", "now()", ("timestamp(3)", "date")),
    "timestamp(3)": Kind("timestamp '2020-01-01' + {n} * interval '1.001 s'", "'2001-02-03'", ("timestamp(6)",)),
}
# There are few names, so that they come back after a drop or a rename.
NAMES: str = "abcdef"
SCALE: int = 20


class Things:
    """Each change is followed by an event: a new row, which has a value in every column.

    Avro's converter sends a column's default in the place of null. Unless it `keeps_nulls`, such a cell gets that value.
    """

    def __init__(self, postgres: Postgres, seed: int, keeps_nulls: bool):
        self.keeps_nulls: bool = keeps_nulls
        self.postgres: Postgres = postgres
        self.chance: random.Random = random.Random(seed)
        self.columns: dict[str, str] = {"a": "text"}
        self.newest: int = 0
        postgres.run("CREATE TABLE things (id integer PRIMARY KEY, a text); ALTER TABLE things REPLICA IDENTITY FULL;")

    def change(self) -> str:
        """Makes a change and its event, and returns its statement."""
        if self.chance.random() < 0.6:
            self.postgres.run(statement := self.of_columns())
        else:
            self.change_rows(statement := self.of_rows())
        self.add_row()
        return statement

    def add_row(self) -> None:
        self.newest += 1
        values = [str(self.newest), *map(self.value, self.columns)]
        self.postgres.run(f"INSERT INTO things ({', '.join(['id', *self.columns])}) VALUES ({', '.join(values)})")

    def snapshot(self) -> None:
        """Makes Debezium send every row again."""
        self.change_rows("UPDATE things SET id = id")
        self.add_row()

    def change_rows(self, statement: str) -> None:
        fill = "SELECT format('UPDATE things SET %s = DEFAULT WHERE %1$s IS NULL', column_name) FROM information_schema.columns"
        self.postgres.run(statement if self.keeps_nulls else f"{statement}; {fill} WHERE table_name = 'things' AND column_default IS NOT NULL \\gexec")

    def value(self, column: str) -> str:
        return KINDS[self.columns[column]].value.format(n=self.chance.randrange(1, 10_000))

    def of_rows(self) -> str:
        column, some = self.chance.choice(list(self.columns)), f"id % 5 = {self.chance.randrange(5)}"
        return self.chance.choice([
            *[f"UPDATE things SET {column} = {self.value(column)} WHERE {some}"] * 3, f"UPDATE things SET id = -id WHERE id > 0 AND {some}",
            f"ALTER TABLE things ALTER {column} DROP NOT NULL; UPDATE things SET {column} = NULL WHERE {some}", f"DELETE FROM things WHERE {some}",
            "TRUNCATE things",
        ])

    def of_columns(self) -> str:
        old, new = self.chance.choice(list(self.columns)), self.chance.choice(NAMES)
        kind, choice = KINDS[self.columns[old]], self.chance.random()
        if new not in self.columns and choice < 0.2:
            self.columns[new] = self.columns.pop(old)
            return f"ALTER TABLE things RENAME {old} TO {new}"
        if new not in self.columns:
            self.columns[new] = name = self.chance.choice(list(KINDS))
            default = f"DEFAULT {KINDS[name].default}"
            alter = f"; ALTER TABLE things ALTER {new}"
            rest = self.chance.choice(["", "", "", default, f"{alter} SET {default}", f"NOT NULL {default} {alter} DROP DEFAULT"])
            return f"ALTER TABLE things ADD {new} {name} {rest}"
        if choice < 0.4 and kind.successors:
            self.columns[old] = self.chance.choice(kind.successors)
            return f"ALTER TABLE things ALTER {old} DROP DEFAULT, ALTER {old} TYPE {self.columns[old]}"
        if choice < 0.55 or len(self.columns) == 1:
            return f"ALTER TABLE things ALTER {old} SET DEFAULT {kind.default}"
        del self.columns[old]
        return f"ALTER TABLE things DROP {old}"

    def differing(self, rows: list[Row]) -> list[str]:
        """The columns of the lake table's `rows` whose values are not PostgreSQL's. Both must have the same ids."""
        lines = self.postgres.run("SELECT row_to_json(things) FROM things").splitlines()
        wanted = {row["id"]: row for row in (json.loads(line, parse_float=decimal.Decimal) for line in lines)}
        found = {row["id"]: row for row in rows}
        assert sorted(row["id"] for row in rows) == sorted(wanted)
        differing = []
        for name, kind in self.columns.items():
            # After a change of its type, a column of the source has several. The newest row shows the present one.
            (column,) = (each for each, value in found[self.newest].items() if re.fullmatch(rf"{name}(__\d+)?", each) and value is not None)
            if any(comparable(found[key][column], kind) != comparable(row[name], kind) for key, row in wanted.items()):
                differing.append(column)
        return differing


def comparable(value: Any, kind: str) -> Any:
    if isinstance(value, str) and kind.startswith(("date", "timestamp")):
        return datetime.datetime.fromisoformat(value)
    if type(value) is datetime.date:
        return datetime.datetime.combine(value, datetime.time())
    if value is not None and kind in ("real", "double precision"):
        # PostgreSQL prints the shortest text that gives a real again.
        return struct.unpack("f", struct.pack("f", value))[0] if kind == "real" and isinstance(value, decimal.Decimal) else float(value)
    return value
