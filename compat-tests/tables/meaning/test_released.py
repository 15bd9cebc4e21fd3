"""The tables of version 0.2.0 go on with their columns, and its field indexes give right answers.

Each round writes the same values under new keys, so each round must give the same rows, whichever build wrote them.
"""

import io
import json
import os
import pathlib
import tarfile
import tempfile
from datetime import date
from typing import Any, NamedTuple

import fastavro
import pytest
from lib.api import SERVED, Api
from lib.cluster import Cluster, until
from lib.commands import strom
from lib.lake import attached, catalog
from lib.lookups import index_of
from lib.records import column, create, register, write
from lib.strom import ROOT, Broker

ARCHIVE = pathlib.Path(ROOT, "Tests/Golden/fields/af1d1d95.tar.xz")
# Nothing may expire, however old the archive becomes.
SETTINGS = [*SERVED, "log.retention.ms=-1"]
RECORD_COLUMNS = "__partition __leader_epoch __offset __timestamp __key __headers __value __schema_id __error".split()


class Value(NamedTuple):
    payload: bytes
    schema: Any = None
    type: str = "AVRO"


class Sample(NamedTuple):
    values: list[Value]
    #: The table's columns for the values, and for each value a row of them and `__value`.
    columns: dict[str, str]
    rows: list[tuple[Any, ...]]
    #: The positions of the values that each look-up finds: in every build, and after the upgrade.
    found: dict[str, list[int]]
    found_later: dict[str, list[int]]


def avro(fields: list[dict[str, Any]], *values: Any, doc: str = "") -> Value:
    schema, payload = {"type": "record", "name": "Row", "doc": doc, "fields": fields}, io.BytesIO()
    fastavro.schemaless_writer(payload, schema, {field["name"]: value for field, value in zip(fields, values)})
    return Value(payload.getvalue(), schema)


PAID = "2023-11-14T22:13:20Z"
TIMES = [{"name": name, "type": {"type": base, "connect.name": f"io.debezium.time.{meaning}"}} for name, base, meaning in
         (("born", "int", "Date"), ("seen", "long", "MicroTimestamp"), ("paid", "string", "ZonedTimestamp"))]
RENAMED = [{"name": "city", "type": "string", "aliases": ["town"]}, {"name": "level", "type": "int", "default": 1}]
STOCK = 'syntax = "proto3"; message Item { int32 stock = 1; Status status = 2; } enum Status { PENDING = 0; DONE = 1; }'
VISIT = {"type": "object", "properties": {"day": {"type": "string", "format": "date"}}, "additionalProperties": False}
CHANGE = json.dumps({"schema": {"type": "struct", "fields": [{"field": "id", "type": "int32"}]}, "payload": {"id": 7}}).encode()
SAMPLES = {
    "customers": Sample(
        [avro([*TIMES, {"name": "town", "type": "string"}], 7305, 5, PAID, "Ulm"), avro(TIMES + RENAMED, 0, 6, PAID, "Ulm", 2)],
        {"born": "BIGINT", "seen": "BIGINT", "paid": "VARCHAR", "town": "VARCHAR", "level": "BIGINT"},
        [(7305, 5, PAID, "Ulm", None, None), (0, 6, PAID, "Ulm", 2, None)],
        {"born=7305": [0], f"paid={PAID}": [0, 1], "level=2": [1]},
        {"town=Ulm": [0, 1], "city=Ulm": [0, 1], "level=1": [0], "born=1990-01-01": [0]}),
    "items": Sample(
        [Value(b"\0", STOCK, "PROTOBUF"), Value(b"\0\x08\x05\x10\x01", STOCK, "PROTOBUF")],
        {"stock": "BIGINT", "status": "VARCHAR"}, [(0, "PENDING", None), (5, "DONE", None)],
        {"stock=5": [1], "status=DONE": [1]}, {"stock=0": [0], "status=PENDING": [0]}),
    "visits": Sample(
        [Value(b'{"day":"2024-02-29"}', VISIT, "JSON")], {"day": "VARCHAR"}, [("2024-02-29", None)], {"day=2024-02-29": [0]}, {}),
    "changes": Sample([Value(CHANGE)], {}, [(CHANGE,)], {"payload.id=7": [0]}, {"id=7": [0]}),
}
KEY = [{"name": "id", "type": "long"}]


def framed(api: Api, subject: str, value: Value) -> bytes:
    if not value.schema:
        return value.payload
    return until(lambda: register(api, subject, value.schema, value.type), "the registry", 120)[1] + value.payload


def flush(api: Api, *topics: str) -> None:
    until(lambda: strom(api.broker, "lake", "flush", *topics, "--json"), "a flush", 120, 0.1)


def begin(api: Api, partitions: int, is_upgraded: bool = False) -> None:
    """`accounts` has an upsert table. Its key 1 is written only with the first version of the keys' schema.

    A release that `is_upgraded` from 0.2.0 makes the same tables when it is asked for mapping 1.
    """
    lake = ["strom.lake=iceberg", *(["strom.lake.mapping=1"] if is_upgraded else [])]
    for topic, sample in SAMPLES.items():
        fields = sorted({f"value.{question.partition('=')[0]}" for question in sample.found | sample.found_later})
        create(api, topic, partitions, *lake, f"strom.index=key,{','.join(fields)}")
    create(api, "accounts", 1, *lake, "strom.index=key", "cleanup.policy=compact")
    write(api, "accounts", [{"key": framed(api, "accounts-key", avro(KEY, 1)), "value": "first"}], enable_idempotence=True)
    write_round(api, 0)
    check_tables(api, 1)
    check_indexes(api, 1, is_upgraded)


def write_round(api: Api, number: int) -> None:
    """The first round has one partition, because the columns of the release depend on the schema that it meets first."""
    place = {} if number else {"partition": 0}
    for topic, sample in SAMPLES.items():
        write(api, topic, [{"key": f"{number}-{position}", "value": framed(api, f"{topic}-value", value), **place}
                           for position, value in enumerate(sample.values)], enable_idempotence=True)
    key = framed(api, "accounts-key", avro(KEY, 2, doc="The second version."))
    write(api, "accounts", [{"key": key, "value": f"round {number}"}], enable_idempotence=True)


def check_tables(api: Api, rounds: int) -> None:
    flush(api, *SAMPLES, "accounts")
    with attached(api.broker) as sql:
        for topic, sample in SAMPLES.items():
            described = sql.execute(f"DESCRIBE FROM lake.strom.{topic}").fetchall()
            assert {name: kind for name, kind, *_ in described if name not in RECORD_COLUMNS} == sample.columns, described
            rows = sql.execute(f"SELECT {', '.join([*sample.columns, '__value'])} FROM lake.strom.{topic} ORDER BY __key").fetchall()
            assert rows == sample.rows * rounds, (topic, rows)
        rows = sql.execute("SELECT __key_decoded.id, decode(__value) FROM lake.strom.accounts ORDER BY 1").fetchall()
        assert rows == [(1, "first"), (2, f"round {rounds - 1}")], rows
    strom(api.broker, "lake", "verify", *SAMPLES, "accounts")


def check_indexes(api: Api, rounds: int, is_upgraded: bool) -> None:
    """An index may say that it is being built, but its first answer must be right."""
    for topic, sample in SAMPLES.items():
        for question, positions in (sample.found | (sample.found_later if is_upgraded else {})).items():
            keys = column(index_of(api, topic).find(*f"value.{question}".split("=")), "key")
            assert keys == [f"{number}-{position}" for number in range(rounds) for position in positions], (question, keys)
    accounts = index_of(api, "accounts", key_schema=True)
    assert accounts.get({"id": 2})["value"] == f"round {rounds - 1}"
    assert not is_upgraded or accounts.get({"id": 1})["value"] == "first"


def add_birthday(api: Api, topic: str) -> list[Any]:
    """Writes a row, and returns the birthdays of all rows."""
    write(api, topic, [framed(api, f"{topic}-value", SAMPLES["customers"].values[0])], enable_idempotence=True)
    flush(api, topic)
    with attached(api.broker) as sql:
        return [born for born, in sql.execute(f"SELECT born FROM lake.strom.{topic}").fetchall()]


def birthday_in_new_table(api: Api, topic: str) -> Any:
    create(api, topic, 1, "strom.lake=iceberg")
    return add_birthday(api, topic)[0]


def clean_up_of(api: Api, name: str) -> list[str | None]:
    """`gc.enabled` in the catalog's answer, and in the stored metadata."""
    table = catalog(api.broker).load_table(("strom", name))
    with table.io.new_input(table.metadata_location).open() as file:
        return [properties.get("gc.enabled") for properties in (table.properties, json.load(file)["properties"])]


def finish(api: Api, rounds: int) -> None:
    """The newest feature level guards the files of all tables, and gives other columns only to those that are made afterwards."""
    flush(api, "items")
    assert clean_up_of(api, "items") == ["false"] * 2
    assert birthday_in_new_table(api, "modern") == date(1990, 1, 1)
    write_round(api, rounds)
    check_tables(api, rounds + 1)
    check_indexes(api, rounds + 1, is_upgraded=True)


def test_the_data_directory_of_the_release_goes_on() -> None:
    """A single broker raises its feature level at the start."""
    broker = Broker(SETTINGS, seconds=60)
    with tarfile.open(ARCHIVE) as file:
        file.extractall(broker.home)
    with broker:
        api = Api(broker)
        check_indexes(api, 1, is_upgraded=True)
        finish(api, 1)


@pytest.mark.upgrade
def test_tables_and_indexes_go_on_through_a_rolling_upgrade() -> None:
    """The first node also returns to the release once, which must read what the new build has written."""
    before, birthday = os.environ["STROM_BEFORE"], date(1990, 1, 1)
    with tempfile.TemporaryDirectory() as store, Cluster.configured(3, [*SETTINGS, f"strom.lake.store=file://{store}"], before) as cluster:
        first, second, third = cluster.nodes
        begin(Api(first), 3, is_upgraded=True)
        assert birthday_in_new_table(Api(first), "released") == birthday
        steps = [(first, None), (second, None), (first, before), (third, None), (first, None)]
        for number, (node, program) in enumerate(steps, 1):
            node.program = program
            node.restart()
            until(lambda: strom(cluster, "cluster", "status", "--check"), "a healthy cluster", 120, 0.2)
            until(lambda: strom(cluster, "topic", "elect"), "the preferred leaders", 120, 0.2)
            write_round(Api(node), number)
            check_tables(Api(node), number + 1)
            assert add_birthday(Api(node), "released") == [birthday] * (number + 1)
            for asked in cluster.nodes:
                check_indexes(Api(asked), number + 1, is_upgraded=True)
        until(lambda: "strom.cluster.version" in strom(first, "cluster", "upgrade"), "the upgrade", 120, 0.1)
        finish(Api(first), len(steps) + 1)
