"""`strom lake delete`, and the manual's recipe for erasing a person."""

import datetime
import decimal
import json
import pathlib
import random
import signal
import tempfile
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
from confluent_kafka import Producer
from confluent_kafka.schema_registry import Schema
from lib.cluster import Cluster, until
from lib.commands import run
from lib.lake_tables.judges import CLUSTER, NEVER, create, status, strom
from lib.strom import Broker
from strom import lake

from services.tier.records import SETTINGS

from .keyed import TEXTS, all_read, folder_of, indexes_of, readings, write
from .leftovers import await_none, holders
from .shop import array, record
from .test_debezium import NUMERIC

# Both are the least values of their columns, and short enough for bounds.
EMAIL, NUMBER = "Ann@secret", -0x5352455445524345
QUICK = "strom.lake.commit.interval.ms=200"


def delete(broker: Any, table: str, where: str, *more: str) -> list[tuple[int, int]]:
    return [(each["rows"], each["hiddenRows"]) for each in strom(broker, "lake", "delete", table, "--where", where, *more)]


def test_erased_values_leave_all_formats_through_a_kill(shop) -> None:
    """Maintenance is off. The person is also in an orphan, a bad record, a partition value and a record that waits."""
    secrets = EMAIL.encode(), str(NUMBER).encode(), NUMBER.to_bytes(8, "little", signed=True)
    def person(email: str, number: int) -> tuple[None, bytes]:
        return None, shop.framed("t-value", record("Person", email="string", number="long"), {"email": email, "number": number})

    broker = shop.broker
    create(broker, "t", "strom.lake=delta,hudi,paimon", "strom.lake.maintenance=false", "strom.lake.commit.interval.ms=3600000", partitions=1)
    shop.commit("t", person("bob", 1), person(EMAIL, NUMBER), (None, person(EMAIL, NUMBER)[1][:-1]))
    strom(broker, "config", "set", "--topic", "t", "strom.lake.partition.by=email")
    shop.commit("t", person(EMAIL, NUMBER), person("cem", 2))
    folder = folder_of(broker, "t")
    assert {name.partition("/")[0] for name in holders(folder, *secrets)} >= {"metadata", "_delta_log", "manifest"}
    pathlib.Path(folder, "lost_0-0-0_20260101000000000.parquet").write_text(EMAIL, encoding="ascii")
    ((_, position),) = list(lake.follow(f"http://{broker.admin}", "t", wait=False))[-1:]
    for email in EMAIL, "dan":
        shop.producer.produce("t", person(email, 3)[1])
    assert shop.producer.flush(60) == 0
    (told,) = strom(broker, "lake", "delete", "t", "--where", f"email = '{EMAIL}'", "--dry-run", code=1)
    assert (told["rows"], told["undecodedRows"], status(broker, "t")["rows"]) == (3, 1, 7), told
    assert delete(broker, "t", f"value contains '{EMAIL}'", "--grace", "1s") == [(4, 0)]
    assert holders(folder, *secrets)
    assert broker.says("principal=User:ANONYMOUS") and broker.says("erased rows")
    broker.restart(signal.SIGKILL)
    strom(broker, "config", "set", "--topic", "t", QUICK)
    await_none(folder, *secrets)
    for reader, table in readings(broker, "t"):
        assert sorted(table["email"].to_pylist()) == ["bob", "cem", "dan"], reader
    assert [rows["email"].to_pylist() for rows, _ in lake.follow(f"http://{broker.admin}", "t", start=position, wait=False)] == [["dan"]]
    # The records are no rows for any reader, so the table lacks none.
    assert strom(broker, "lake", "verify", "t")[0]["deletedRows"] == 0
    assert set(holders(broker.home, *secrets)) == {"data/t-0/00000000000000000000.log"}


def test_erased_keys_leave_histories_hidden_rows_and_tables_without_a_topic(broker) -> None:
    create(broker, "t", *TEXTS, partitions=1)
    write(broker, "Ann:Ann@old Bob:Bob@old c:1 d:1 e:1 f:1 g:1 h:1")
    write(broker, "Ann:Ann@new")
    folder = folder_of(broker, "t")
    assert "keys or fields" in strom(broker, "lake", "delete", "t", "--where", "offset = 0", code=1)
    assert delete(broker, "t", "key = 'Ann'", "--grace", "0s") == [(1, 1), (3, 0), (2, 0)]
    await_none(folder, b"Ann@")
    assert [found["deletedRows"] for found in strom(broker, "lake", "verify")] == [0, 2, 2]
    write(broker, "Ann:2 Bob:2 c:2")
    strom(broker, "topic", "delete", "t")
    assert [rows for rows, _ in delete(broker, "t", "value = 'Bob@old'", "--grace", "0s")] == [0, 2, 2]
    await_none(folder, b"Bob@")
    all_read(broker, "Ann:2 Bob:2 c:2 d:1 e:1 f:1 g:1 h:1")


def same_rows(broker: Broker, topic: str, *conditions: str) -> None:
    """Each condition chooses some records but not all, and a dry run finds exactly their rows."""
    total = status(broker, topic)["rows"]
    for where in conditions:
        offsets = run(broker, "consume", topic, "--decode", "--where", where, "--format", r"%o\n", code=0).stdout.split()
        assert 0 < len(offsets) < total, (where, offsets)
        chosen = f"offset in ({','.join(offsets)})"
        assert delete(broker, topic, f"({where}) and {chosen} or not ({where}) and not {chosen}", "--dry-run") == [(total, 0)], where


def test_erased_rows_are_those_that_consume_finds(shop) -> None:
    order = record(
        "Order", name=["null", "string"], items=array(record("Item", sku="string", sizes=array("int"))), tags={"type": "map", "values": "float"},
        pay=["null", "long", record("Bank", iban="string")], price={"type": "bytes", "logicalType": "decimal", "precision": 6, "scale": 2},
        paid={"type": "long", "logicalType": "timestamp-millis"}, raw="bytes", gift="boolean", next=["null", "Order"],
    )
    day = datetime.datetime(2020, 1, 2, tzinfo=datetime.UTC)
    first = {"name": None, "items": [], "tags": {}, "pay": 7, "price": decimal.Decimal("-1.50"), "paid": day, "raw": b"", "gift": False, "next": None}
    second = {
        "name": "Ann", "items": [{"sku": "A", "sizes": []}, {"sku": "B", "sizes": [1, 2]}], "tags": {"a": 0.1, "b": float("inf")}, "pay": {"iban": "DE"},
        "price": decimal.Decimal("19.90"), "paid": day.replace(year=2021), "raw": b"\xff", "gift": True, "next": first,
    }
    broker = shop.broker
    create(broker, "avro", "strom.lake=iceberg", partitions=1)
    shop.producer.produce("avro", '{"name": "Ann", "only": 1}', headers={"trace": "x"})
    key = shop.framed("avro-key", record("Key", id="long"), {"id": 17})
    values = [shop.framed("avro-value", *pair) for pair in ((order, first), (order, second), (record("Order", name="long"), {"name": 5}))]
    shop.commit("avro", (key, None), *((None, value) for value in values))
    same_rows(
        broker, "avro", "name != 'Ann'", "name = 5 or only = 1 and headers.trace = 'x'", "items[*].sizes[1] = 2 and items[0].sku = 'A'",
        "tags.a = 0.1 and tags.b > 9 and raw = '/w==' and gift = true", "pay = 7 or pay.iban = 'DE' and pay.Bank.iban like 'D%'",
        "price = 19.9 and next.price = -1.5 or price < -1", "paid < '2020-06-01' and timestamp > '-1d'", "key.id = 17 and value is null",
        """items contains '"sizes":[1,2]' and value contains 'DE'""",
    )
    doubts = {"nmae != 'Ann'": "value.nmae", "items[*].skew is null": "items.skew", "paid > 5": "as a time", "value contains '19.90'": "name the field"}
    for where, complaint in doubts.items():
        assert complaint in strom(broker, "lake", "delete", "avro", "--where", where, code=1)
    assert status(broker, "avro")["rows"] == 5
    document = {"user": {"ids": [-300, 2.5, 10**20], "name": "ü" * 40, "ok": True}}
    create(broker, "variant", "strom.lake=iceberg", "strom.lake.value=variant", "strom.key.format=int", partitions=1)
    shop.commit("variant", (b"\0\0\0\7", json.dumps(document).encode()), (None, b'{"user": "x"}'), (None, b"[]"))
    same_rows(broker, "variant", f"user.ids[0] = -300 and user.ids[1] = 2.5 and user.ids[2] = {10**20} and user.name like 'üü%' and key = 7 or user = 'x'")


def test_erased_rows_are_never_guessed(shop) -> None:
    """Values that are no records, fields that have changed, and what columns do not keep."""
    def put(topic: str, kind: str, schema: Any, *values: Any) -> None:
        shop.registry.register_schema(f"{topic}-value", Schema(schema if kind == "PROTOBUF" else json.dumps(schema), kind))
        run(broker, "produce", topic, "--schema", text="\n".join(map(json.dumps, values)), code=0)
        strom(broker, "lake", "flush", topic)

    def refuses(topic: str, where: str, complaint: str) -> None:
        assert complaint in " ".join(strom(broker, "lake", "delete", topic, "--where", where, code=1).split()), where

    broker = shop.broker
    for topic in "whole", "new", "old", "proto":
        create(broker, topic, "strom.lake=iceberg", *["strom.lake.mapping=1"] * (topic == "old"), partitions=1)
    assert "remove the setting" in run(broker, "topic", "create", "t", "-c", "strom.lake=iceberg", "-c", "strom.lake.mapping=1", code=1).stderr
    put("whole", "AVRO", "string", "ann", "bob")
    put("whole", "AVRO", record("R", value="string"), {"value": "ann"})
    put("whole", "JSON", {"title": "Event", "oneOf": [{"type": "object"}, {"type": "string"}]}, {"name": "ann"})
    same_rows(broker, "whole", "value != 'ann' and name != 'ann'")
    typed = {"type": "object", "properties": {"phone": {"type": "number"}, "born": {"type": "string", "format": "date"}}}
    put("whole", "JSON", typed, {"phone": 4915112345678}, {"born": "unknown"})
    same_rows(broker, "whole", "born = 'unknown'")
    refuses("whole", "phone != '4915112345678'", "without quotes")
    refuses("whole", "phone like '49%'", "the original text")

    second = record("R", uid="double", full="string", weight="double", ok=("boolean", True))
    second["fields"][0]["aliases"], second["fields"][1]["aliases"] = ["id"], ["name"]
    for topic in "new", "old":
        put(topic, "AVRO", record("R", id="int", name="string", weight="float"), {"id": 1, "name": "ann", "weight": 0.1})
        put(topic, "AVRO", second, *({"uid": uid, "full": "bob", "weight": 2, "ok": False} for uid in (1, 2)))
    same_rows(broker, "new", "id = 1 and uid = 1", "full = 'ann' and ok = true and weight < 1")
    refuses("new", "weight > 0.1", "was widened")
    refuses("old", "ok != true", "a default")
    refuses("old", "ok = true", "a default")
    assert delete(broker, "old", "ok is not null and ok = false", "--dry-run") == [(2, 0)]
    put("new", "AVRO", record("R", full="string", name="string"), {"full": "cem", "name": "dan"})
    refuses("new", "full = 'dan'", "shares a column")
    strom(broker, "config", "set", "--topic", "new", f"message.timestamp.after.max.ms={2**62}")
    shop.producer.produce("new", "in microseconds", timestamp=1_700_000_000_000_000)
    shop.commit("new")
    refuses("new", "timestamp < '2020-01-01'", "both ends")

    node = 'syntax = "proto3"; import "google/protobuf/duration.proto"; message Node { int32 n = 1; Node next = 2; google.protobuf.Duration ttl = 3;'
    node += " enum Mood { CALM = 0; } Mood mood = 4; string email = 5; }"
    put("proto", "PROTOBUF", node, {"next": {}, "ttl": "5s"}, {"next": {"n": 1}})
    same_rows(broker, "proto", "n = 0 and ttl.seconds = 5")
    assert delete(broker, "proto", "next.n = 1", "--dry-run") == [(1, 0)]
    refuses("proto", "next.n = 0", "a zero")
    refuses("proto", "next.mood = 'CALM'", "a zero")
    refuses("proto", "value contains 'mail'", "name the field")
    refuses("proto", "ttl != '5s'", "by its fields")


def test_no_file_keeps_erased_bytes_whatever_the_schema_and_the_settings(shop, seed) -> None:
    """Ann moves away from the address, so later events have it as their old row. Some rows keep their bytes in `__value`."""
    def leaf(secret: str) -> tuple[Any, Any, str]:
        """A random type with the text inside it, such a value, and the path to the text."""
        kind, value, path = "string", secret, ""
        for depth, wrap in enumerate(shape):
            kind, value, path = {
                "record": (record(f"R{depth}", x=kind), {"x": value}, f".x{path}"), "array": (array(kind), [value], f"[*]{path}"),
                "map": ({"type": "map", "values": kind}, {"k": value}, f".k{path}"),
            }[wrap]
        return kind, value, path

    chance, broker = random.Random(seed), shop.broker
    nanos = {"type": "long", "connect.name": "io.debezium.time.NanoTimestamp"}
    for topic in (f"t{number}" for number in range(8)):
        shape = chance.choices(["record", "array", "map"], k=chance.randrange(3))
        unwraps = topic < "t5"
        modes = ["unwrap=debezium"] if unwraps else [f"mode={chance.choice(['append', 'upsert'])}"]
        modes += chance.sample(["history=changelog,binlog", "history=binlog", "maintenance=false"], chance.randrange(2) * (modes != ["mode=append"]))
        create(broker, topic, chance.choice(["strom.lake=iceberg", "strom.lake=iceberg,delta"]), QUICK, *(f"strom.lake.{each}" for each in modes), partitions=1)
        kind, _, path = leaf("")
        schema = record("Envelope", before=["null", record("Value", address=kind, at=nanos)], after=["null", "Value"], op="string")
        rows: dict[bytes, Any] = {}
        for key, text in [(b"ann", EMAIL), (b"bob", "bob"), (b"ann", "moved"), (b"cem", EMAIL), (b"cem", "moved")]:
            new = {"address": leaf(text)[1], "at": chance.choice([1000, 1001, 1001])}
            shop.commit(topic, (key, shop.framed(f"{topic}-value", schema, {"before": rows.get(key), "after": new, "op": "u" if key in rows else "c"})))
            rows[key] = new
        named = f"address{path} = '{EMAIL}'" if unwraps else f"after.address{path} = '{EMAIL}' or before.address{path} = '{EMAIL}'"
        print(topic, shape, modes, where := chance.choice([named, f"value contains '{EMAIL}'", *[f"address{path} not in ('bob', 'moved')"] * unwraps]))
        delete(broker, topic, where, "--grace", "0s")
        await_none(folder_of(broker, topic), EMAIL.encode())
        assert status(broker, topic)["rows"] == (3 if unwraps else 1)
        strom(broker, "lake", "verify", topic)


def test_an_erasure_finds_unfit_values_and_escapes_and_admits_unknown_fields(shop) -> None:
    broker = shop.broker
    create(broker, "unfit", *NEVER, "strom.lake.unwrap=debezium", "strom.lake.numeric.scale=2", partitions=1)
    schema = record("Envelope", after=record("Value", n=NUMERIC), op="string")
    shop.commit("unfit", *((digit, shop.framed("unfit-value", schema, {"after": {"n": {"scale": 3, "value": digit}}, "op": "c"})) for digit in (b"\1", b"\2")))
    assert delete(broker, "unfit", "n = 0.001") == [(1, 0)]
    for topic in "escaped", "unknown":
        create(broker, topic, *NEVER, partitions=1)
    shop.commit("escaped", *((None, json.dumps({"name": name}).encode()) for name in ("zoë", "zoe")))
    assert delete(broker, "escaped", "value contains 'zoë'") == [(1, 0)]
    ids = [shop.registry.register_schema("unknown-value", Schema(f'syntax = "proto3"; message P {{ int32 id = 1; {more} }}', "PROTOBUF")) for more in ("", "string email = 2;")]
    shop.commit("unknown", *((None, number.to_bytes(5, "big") + b"\0\x08\1\x12\3ann") for number in ids))
    (told,) = strom(broker, "lake", "delete", "unknown", "--where", "email = 'ann'", code=1)
    assert (told["rows"], told["undecodedRows"]) == (1, 1)


def test_an_erasure_fails_if_records_are_not_rows_and_a_new_table_tells_of_it(broker) -> None:
    def complaint() -> str:
        return " ".join(run(broker, "lake", "delete", "t", "--where", "key = 'ann'", code=1).stderr.split())

    create(broker, "t", *NEVER, "strom.lake.mode=upsert", partitions=1)
    write(broker, "ann:1 bob:1")
    write(broker, "ann:2")
    (index,) = indexes_of(broker)
    with Producer({"bootstrap.servers": broker.bootstrap, "transactional.id": "open"}) as producer:
        producer.init_transactions()
        producer.begin_transaction()
        producer.produce("t", "3", "ann")
        producer.flush()
        assert "open transaction" in complaint()
        strom(broker, "config", "delete", "--topic", "t", "strom.lake")
        producer.commit_transaction()
    until(lambda: not index.exists(), "the hashes of the keys are gone", 120, pause=0.2)
    assert "records that it lacks" in complaint()
    assert "strom lake drop t" in run(broker, "lake", "delete", "t", code=64).stderr
    assert "a new table gets those again" in " ".join(run(broker, "lake", "drop", "t", code=0).stderr.split())
    strom(broker, "config", "set", "--topic", "t", "strom.lake=iceberg")
    strom(broker, "lake", "flush", "t")
    assert "erased from the topic's earlier table" in status(broker, "t")["error"]


def test_erased_values_leave_a_quiet_compacted_log(broker_with) -> None:
    broker = broker_with([*SETTINGS, "log.cleaner.backoff.ms=100"], seconds=60)
    create(broker, "t", "cleanup.policy=compact", "max.compaction.lag.ms=500", partitions=1)
    write(broker, f"ann:{EMAIL} bob:1 ann:", flushes=False)
    await_none(broker.data, EMAIL.encode())


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_erased_rows_go_although_the_committer_dies_meanwhile() -> None:
    with tempfile.TemporaryDirectory() as folder, Cluster.configured(3, [f"strom.lake.store=file://{folder}", *CLUSTER]) as cluster:
        other, settings = cluster.node(3), [word for line in (*TEXTS, QUICK) for word in ("--config", line)]
        until(lambda: strom(other, "topic", "create", "t", "--replica-assignment", "1:2:3", *settings), "the topic", 60)
        pairs = " ".join(f"{key}:1" for key in range(5000))
        write(other, f"ann:{EMAIL} bob:Bob@secret {pairs}")
        with ThreadPoolExecutor() as pool:
            deletion = pool.submit(delete, other, "t", "key = 'ann'", "--grace", "0s", "--timeout", "2m")
            assert cluster.node(1).says("erasing rows")
            cluster.node(1).end(signal.SIGKILL)
            deletion.result()
        await_none(folder, EMAIL.encode())
        strom(other, "config", "delete", "--topic", "t", "strom.lake")
        until(lambda: status(other, "t")["state"] == "off", "the table is off", 60)
        assert delete(other, "t", "key = 'bob'", "--grace", "0s") == [(1, 0)] * 3
        await_none(folder, b"Bob@secret")
        all_read(other, pairs)
