"""A topic whose schema evolves, and the comparison of its readers with the model."""

import json
import random
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import pyarrow
from confluent_kafka.schema_registry import SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.serialization import MessageField, SerializationContext
from duckdb import DuckDBPyConnection, Error
from lib.api import Api
from lib.cluster import until
from lib.commands import strom
from lib.lookups import index_of
from lib.records import column, create, read_all, write
from lib.rows import read

from .conditions import Condition, compound, simple
from .formats import FORMATS, term
from .model import Lineage, Path, Record, meaning

VERSIONS = 4
MAX_INDEXED_FIELDS = 8


class Topic:
    def __init__(self, api: Api, sql: DuckDBPyConnection, format: str, seed: int) -> None:
        self.api, self.sql, self.format, self.name = api, sql, format, f"{format}_{seed}"
        self.chance = random.Random(self.name)
        self.lineage = Lineage(self.chance, format, VERSIONS)
        self.records: list[Record] = []
        registry = SchemaRegistryClient({"url": f"http://{api.broker.admin}"})
        # Connectors change schemas in ways that the default level refuses, as by dropping a member of a closed object.
        registry.set_compatibility(f"{self.name}-value", "NONE")
        ways = ({}, {}, {"schema.id.serializer": header_schema_id_serializer})
        self.serializers = [FORMATS[format](each, registry, self.chance.choice(ways)) for each in self.lineage.versions]
        leaves = [path for path in self.lineage.paths(VERSIONS) if path[-1].kind]
        chosen = self.chance.sample(leaves, min(len(leaves), MAX_INDEXED_FIELDS))
        self.indexed = {".".join(["value", *(self.chance.choice(field.names) for field in path)]): path for path in chosen}

    def differences(self) -> Iterator[str]:
        """Writes each version. The readers are asked after an early one too, so that they have state from before a change."""
        create(self.api, self.name, 1, "strom.lake=iceberg")
        early = self.chance.randrange(VERSIONS - 1)
        indexed_from = self.chance.choice((0, early, VERSIONS - 1))
        for version in range(VERSIONS):
            self.produce(version)
            if version == indexed_from:
                setting = ",".join(["key", *self.indexed])
                self.api.patch(f"/topics/{self.name}/configs", {"configs": {"strom.index": setting}})
            is_asked = version in (early, VERSIONS - 1)
            if is_asked or self.chance.random() < 0.5:
                strom(self.api.broker, "lake", "flush", self.name)
            if is_asked:
                until(lambda: self.status()["filesWithoutDefaults"] == 0, "defaults in old files", 120, 0.1, ignored=())
                paths = self.lineage.paths(version + 1)
                if version >= indexed_from:
                    yield from self.check_index(paths)
                yield from self.check_conditions(paths, paths if version != early else [])
        strom(self.api.broker, "lake", "verify", self.name)
        stored = pyarrow.table(self.sql.sql(f"SELECT * FROM lake.strom.{self.name} ORDER BY __offset"))
        served = read(self.api, self.name, *stored.column_names)
        for name in stored.column_names:
            for own, other in zip(served[name].to_pylist(), stored[name].to_pylist(), strict=True):
                if own != other and repr(own) != repr(other):
                    yield f"{name} is {own!r} in Arrow, and {other!r} in the table"

    def status(self) -> dict[str, Any]:
        return json.loads(strom(self.api.broker, "lake", "status", self.name, "--json"))[0]

    def produce(self, newest: int) -> None:
        """Old producers go on after the new one. Some keys repeat, so that the index must forget values."""
        messages = []
        for version in [newest] * 8 + self.chance.choices(range(newest + 1), k=4):
            value = self.lineage.struct(self.lineage.versions[version])
            record = Record(len(self.records), f"key-{self.chance.randrange(100)}", version, value)
            context = SerializationContext(self.name, MessageField.VALUE, [])
            payload = self.serializers[version](value, context)
            self.records.append(record)
            messages.append({"key": record.key, "value": payload, "headers": context.headers})
        write(self.api, self.name, messages, max_in_flight=1)

    def by_command(self, condition: Condition) -> list[int]:
        printed = strom(self.api.broker, "consume", self.name, "--decode", "--registry", f"http://{self.api.broker.admin}",
                        "--where", condition.filter, "--format", "%o\\n")
        return [int(line) for line in printed.split()]

    def by_api(self, condition: Condition) -> list[int]:
        return column(read_all(self.api, f"/topics/{self.name}/records", filter=condition.filter), "offset")

    def by_table(self, condition: Condition) -> list[int]:
        rows = self.sql.execute(f"SELECT __offset FROM lake.strom.{self.name} WHERE {condition.sql}").fetchall()
        return [offset for (offset,) in rows]

    def check_conditions(self, paths: list[Path], singly: list[Path]) -> Iterator[str]:
        conditions = [simple(self.chance, path) for path in singly] + [compound(self.chance, paths) for _ in range(4)]
        for condition in conditions:
            for reader in self.by_command, self.by_api, self.by_table:
                if difference := self.smallest_difference(reader, condition):
                    yield difference

    def smallest_difference(self, reader: Callable[[Condition], list[int]], condition: Condition) -> str | None:
        """Describes the smallest part of a condition that the reader gets wrong."""
        question = f"{reader.__name__}: {condition.sql if reader == self.by_table else condition.filter}"
        try:
            whole = self.difference(question, reader(condition), list(filter(condition.holds, self.records)), condition.paths)
        except (AssertionError, Error) as error:
            whole = self.described(f"{question} fails: {error}", condition.paths)
        return whole and next(filter(None, (self.smallest_difference(reader, part) for part in condition.parts)), whole)

    def check_index(self, paths: list[Path]) -> Iterator[str]:
        """Asks for each value of each indexed field, unless only a later version has that name."""
        current = {record.key: record for record in self.records}.values()
        known = {"value", *(name for path in paths for name in path[-1].names)}
        for name, path in self.indexed.items():
            for value in path[-1].kind.values if known.issuperset(name.split(".")) else ():
                text = term(self.format, path[-1].kind, value)
                found = column(index_of(self.api, self.name).find(name, text), "offset")
                expected = [record for record in current if value in meaning(record, path)]
                if difference := self.difference(f"by_index: {name}={text}", found, expected, [path]):
                    yield difference

    def difference(self, question: str, found: list[int], expected: list[Record], paths: Sequence[Path]) -> str | None:
        """Describes the first record that is found too often or too seldom."""
        for record in self.records:
            if (count := found.count(record.offset)) != (record in expected):
                values = [meaning(record, path) for path in paths]
                return self.described(f"{question} finds offset {record.offset} of {len(self.records)} {count} times; "
                                      f"it has version {record.version} and the values {values}", paths)
        assert len(found) == len(expected), f"{question} finds records that nobody wrote: {found}"
        return None

    def described(self, problem: str, paths: Sequence[Path]) -> str:
        return "\n    ".join([problem, *(line for path in paths for line in self.lineage.history(path))])
