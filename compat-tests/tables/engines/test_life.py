"""Flink and Spark read a table after each step of its life, write to it, and alter it. See `tables/life`."""

import os
import re
from datetime import UTC, datetime, timedelta
from decimal import Decimal

import pytest
from build import FLINK_21, FLINK_VERSIONS, SPARK_VERSIONS

from tables.life import removals  # noqa: F401
from tables.life.history import History
from tables.life.kinds import DATE, DOUBLE, INT, LONG, STRING, TIME, Kind, decimal, plain
from tables.life.site import SETTINGS, Refused, Site
from tables.life.steps import ENGINE_STEPS, STEPS

from .shells import EngineError, Flink, Spark, brokers

pytestmark = [pytest.mark.long, pytest.mark.timeout(3600)]


class Engine:
    """Puts the steps into the SQL of a shell."""

    def __init__(self, shell):
        self.shell, self.is_flink = shell, isinstance(shell, Flink)
        self.types = {INT: "INT", LONG: "BIGINT", DOUBLE: "DOUBLE", STRING: "STRING", DATE: "DATE", TIME: "TIMESTAMP_LTZ(6)" if self.is_flink else "TIMESTAMP"}

    def run(self, statement):
        try:
            return self.shell.batch(statement, **{"settings": {"table.local-time-zone": "UTC"}} if self.is_flink else {})
        except EngineError as error:
            raise Refused(str(error)) from error

    def type_of(self, kind):
        return self.types.get(kind, str(kind))

    def kind_of(self, text):
        text = text.upper().removesuffix(" NOT NULL")
        if text.startswith("DECIMAL"):
            return decimal(*map(int, re.findall(r"\d+", text)))
        return next((kind.as_read for kind, own in self.types.items() if own == text), Kind(text))

    def read(self, _, name, __):
        def value(cell, kind):
            if cell is None or not (kind == TIME or kind.is_number):
                return cell
            return plain(datetime.fromtimestamp(0, UTC) + timedelta(microseconds=cell)) if kind == TIME else Decimal(str(cell))

        described = [row[:2] for row in self.run(f"DESCRIBE {name}")] + [["", ""]]
        # Spark goes on with the table's partitioning.
        end = next(number for number, (column, _) in enumerate(described) if column[:1] in ("", "#"))
        columns = {column: self.kind_of(text) for column, text in described[:end]}
        own = {column: kind for column, kind in columns.items() if column != "__extra"}
        rows = [dict(zip(columns, row, strict=True)) for row in self.run(f"SELECT * FROM {name}")]
        return own, [{column: value(row[column], kind) for column, kind in own.items()} for row in rows]

    def literal(self, value, kind):
        if value and kind == TIME and self.is_flink:
            value = value.replace("T", " ").removesuffix("Z")
        return f"CAST({'NULL' if value is None else repr(str(value))} AS {self.type_of(kind)})"

    def insert(self, name, batch, verb="INTO"):
        rows = [", ".join(self.literal(row[column], kind) for column, kind in batch.columns.items()) for row in batch.rows]
        self.run(f"INSERT {verb} {name} ({', '.join(f'`{column}`' for column in batch.columns)}) VALUES ({'), ('.join(rows)})")

    def delete(self, name, where):
        self.run(f"DELETE FROM {name} WHERE {where.text(self.literal, '`')}")

    def truncate(self, name):
        self.run(f"TRUNCATE TABLE {name}")

    def write_back(self, name):
        self.run(f"INSERT INTO {name} SELECT * FROM {name}")

    def can_modify(self, old, new):
        """Spark itself refuses a type that is no upcast by its rules, in which a long has 20 digits."""
        if self.is_flink or new == STRING:
            return True
        if new.precision:
            return new.holds(old) and new.whole_digits >= (old.whole_digits if old.precision else 20)
        return old in (INT, LONG) and new in (LONG, DOUBLE)

    def alter(self, name, verb, column, kind):
        forms = {"add": "ADD {} {}", "modify": "MODIFY {} {}", "drop": "DROP {}"} if self.is_flink else {
            "add": "ADD COLUMN {} {}", "modify": "ALTER COLUMN {} TYPE {}", "drop": "DROP COLUMN {}"}
        self.run(f"ALTER TABLE {name} " + forms[verb].format(f"`{column}`", self.type_of(kind)))

    def drop(self, name):
        self.run(f"DROP TABLE {name}")


@pytest.mark.parametrize("version", [FLINK_21, SPARK_VERSIONS[-1]], ids=["flink", "spark"])
def test_an_engine_obeys_the_rules_through_the_life_of_a_table(seed, version):
    with brokers(1, has_logins=True, settings=SETTINGS) as cluster, (Flink if version in FLINK_VERSIONS else Spark)(cluster, version) as shell:
        for each in range(seed, seed + int(os.environ.get("SEEDS", 20))):
            History(Site(shell.api), each, Engine(shell)).live(STEPS | ENGINE_STEPS)
