"""The tables that the engines read."""

import contextlib
import datetime
import decimal
import io
import json
import os
import pathlib
import subprocess

import fastavro
from confluent_kafka import Producer
from lib.cluster import until
from lib.commands import strom
from lib.lake import catalog
from lib.lake_tables.judges import http
from lib.lake_tables.orders import Orders
from lib.strom import Broker, binary

from ..table_cases import sieve
from ..table_cases.keyed import UPSERTS, KeyedOrders, agree
from .engines import EXAMPLES


def record(name, /, **fields):
    return {"type": "record", "name": name, "fields": [{"name": field, "type": kind} for field, kind in fields.items()]}


def optional(**fields):
    return {name: ["null", kind] for name, kind in fields.items()}


def logical(kind, name, **more):
    return {"type": kind, "logicalType": name, **more}


def number(precision):
    return logical("bytes", "decimal", precision=precision, scale=2)


PRIMITIVES = optional(
    flag="boolean", whole="long", text="string", raw="bytes", small=number(9), medium=number(18), large=number(38), day=logical("int", "date"),
    at=logical("long", "timestamp-micros"), wall=logical("long", "local-timestamp-micros"), ratio="double",
)
KINDS = record("Kinds", id="long", **PRIMITIVES, **optional(
    single="float", grid={"type": "array", "items": {"type": "array", "items": ["null", "int"]}},
    places={"type": "map", "values": record("Place", name=["null", "string"], codes={"type": "array", "items": "bytes"})},
    inner=record("Inner", code=["null", "string"]),
), either=["null", "long", "string"])
# Each is the table's spec for one commit, so Java must find the files of all by its own transforms.
SPECS = [
    "flag,whole,text,raw,small,day,at,inner.code", "medium,large,wall,bucket(7, whole),bucket(7, text),bucket(7, raw),bucket(7, large),bucket(7, at)",
    "truncate(10, whole),truncate(2, text),truncate(50, small),year(day),month(at),hour(wall),bucket(7, day)", "day(at),day(day),year(wall)", "none",
]


def kinds(first):
    """Rows at the edges: before 1970, below zero, and with texts that are longer than a bound."""
    for index, (sign, year, text) in enumerate([(-1, 1969, "ünï/ 😀" * 5), (1, 9999, "\U0010ffff" * 20), (0, 2026, "")]):
        time = datetime.datetime(year, 12, 31, 23, 59, 59, 999_999)
        yield {
            "id": first + index, "flag": sign > 0, "whole": sign * (2**62 + 1), "text": text, "raw": b"\xff" * 20 * sign or text.encode(),
            **{name: decimal.Decimal(f"{sign * (10**digits - 99)}e-2") for name, digits in {"small": 8, "medium": 18, "large": 38}.items()},
            "day": time.date(), "at": time.replace(microsecond=999_000, tzinfo=datetime.UTC), "wall": time, "ratio": sign / 4 or float("nan"), "single": sign / 2,
            "grid": [[], [None, sign]], "places": {text: {"name": None, "codes": [b"", b"\0"]}}, "inner": {"code": text[:2]}, "either": sign or "x",
        }
    yield {"id": first + 3}


EVENTS = [
    "uint64 id = 1; Step step = 2; message Step { string name = 1; }",
    """uint64 id = 1; Step step = 2; message Step { string name = 1; repeated Step next = 2; sint32 cost = 3; }
       map<int32, Step> steps = 3; oneof outcome { string failure = 4; bool done = 5; } google.protobuf.Timestamp at = 6;""",
]
ROW = record("Value", id="int", **optional(Name="string", name="string", _partition="int", _file="string", _pos="long", __deleted="string"))
ENVELOPE = record("Envelope", before=["null", ROW], after=["null", "Value"], source=record("Source", table="string"), op="string")
CHANGES = "Shop.public.order-lines"


class Tables:
    """`broker` has its tables in a folder, and `served` has one in its data directory."""

    LOGIN = "ann:secret"

    def __init__(self, broker, served):
        self.broker, self.served = broker, served
        self.producer = Producer({"bootstrap.servers": broker.bootstrap})

    @classmethod
    @contextlib.contextmanager
    def filled(cls, home, seed):
        logins = ["listeners=SASL_PLAINTEXT://127.0.0.1:0", "sasl.enabled.mechanisms=SCRAM-SHA-512", "strom.add.scram=SCRAM-SHA-512=[name=ann,password=secret]"]
        with Broker([*http(), f"strom.lake.store=file://{home}/store"], seconds=60) as broker, Broker([*http(), *logins], seconds=60) as served:
            tables = cls(broker, served)
            tables.fill_served(pathlib.Path(home, "client.properties"))
            subprocess.run([EXAMPLES / "orders.sh"], env=tables.environment() | {"STROM": binary()}, check=True, capture_output=True)
            tables.fill_merged(seed)
            tables.fill_keyed(seed)
            tables.sieved = sieve.fill(broker)
            tables.fill_kinds()
            tables.fill_events()
            tables.fill_changes()
            tables.fill_clashes()
            tables.create("empty")
            tables.create("tail", "strom.lake.value=string")
            tables.strom("lake", "flush", "empty", "orders")
            yield tables

    def environment(self):
        return os.environ | {"STROM_BOOTSTRAP": self.broker.bootstrap, "STROM_REGISTRY": f"http://{self.broker.admin}"}

    def strom(self, *words, lines=None):
        return strom(*words, text=lines, environment=self.environment(), seconds=None)

    def create(self, topic, *settings):
        chosen = dict(line.split("=", 1) for line in ["strom.lake=iceberg,delta,hudi", "strom.lake.commit.interval.ms=3600000", *settings])
        self.strom("topic", "create", topic, "--partitions", "3", *(f"--config={name}={value}" for name, value in chosen.items()))

    def load(self, topic):
        """The table for pyiceberg, with all records, and with times that are not dated back."""
        self.strom("lake", "flush", topic.partition("__")[0])
        return catalog(self.broker).load_table(("strom", topic))

    def encoder(self, subject, schema):
        added = json.loads(self.strom("schema", "add", subject, "-", "--type", "avro", "--json", lines=json.dumps(schema)))

        def encode(value):
            payload = io.BytesIO()
            fastavro.schemaless_writer(payload, schema, value)
            return b"\0" + added["id"].to_bytes(4, "big") + payload.getvalue()

        return encode

    def commit(self, topic, values, key=None):
        for value in values:
            self.producer.produce(topic, value, key, 0)
        assert self.producer.flush(60) == 0
        self.strom("lake", "flush", topic)

    def fill_served(self, path):
        path.write_text("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-512\nsasl.username=ann\nsasl.password=secret\n")
        login = ["-b", self.served.bootstrap, "--command-config", path]
        self.strom("topic", "create", "greetings", "--config", "strom.lake=iceberg", "--config", "strom.lake.value=string", *login)
        self.strom("produce", "greetings", *login, lines="hello\n")

    def served_keys(self):
        return catalog(self.served, credential=self.LOGIN).load_table("live.greetings").config

    def fill_merged(self, seed):
        """Three versions of an Avro schema, with bad records and aborted ones, in so many commits that files merge."""
        def has_merged():
            orders.write()
            return any(snapshot.summary.operation.value == "replace" for snapshot in self.load("merged").snapshots())

        self.create("merged")
        orders = Orders([self.broker], "merged", seed)
        for version in range(3):
            orders.evolve(version)
            for commits in (True, False, True):
                orders.write(commits=commits)
                self.strom("lake", "flush", "merged")
        until(has_merged, "files merge", 180)
        self.consumed = orders.expected()
        self.strom("lake", "flush", "merged")

    def fill_keyed(self, seed):
        """An upsert table with both histories, in which files that were rewritten have delete files again."""
        self.create("keyed", *UPSERTS)
        orders = KeyedOrders([self.broker], "keyed", seed)
        for version, maintains in [(0, "true"), (1, "true"), (1, "true"), (2, "false"), (2, "false")]:
            self.strom("config", "set", "--topic", "keyed", f"strom.lake.maintenance={maintains}")
            orders.evolve(version)
            orders.write(300)
            records = orders.expected()
            self.strom("lake", "flush", "keyed")
        agree(self.broker, "keyed", records)

    def fill_kinds(self):
        self.create("kinds")
        encode = self.encoder("kinds-value", KINDS)
        for index, spec in enumerate(SPECS):
            self.strom("config", "set", "--topic", "kinds", f"strom.lake.partition.by={spec}")
            self.commit("kinds", map(encode, kinds(10 * index)))

    def fill_events(self):
        """Two versions of a Protobuf schema; the snapshots of the first have expired."""
        self.create("events", "strom.lake.snapshot.retention.ms=1000")
        step = {"name": "a", "next": [{"name": "b"}], "cost": -1}
        values = [{"id": str(2**64 - 1), "step": {"name": "a"}}, {"step": step, "steps": {"-7": step}, "done": True, "at": "1969-07-20T20:17:40Z"}]
        for fields, value in zip(EVENTS, values):
            text = f'syntax = "proto3"; import "google/protobuf/timestamp.proto"; message Event {{ {fields} }}'
            self.strom("schema", "add", "events-value", "-", "--type", "protobuf", lines=text)
            self.strom("produce", "events", "--schema", lines=json.dumps(value) + "\n{}\n")
            self.strom("lake", "flush", "events")
        until(lambda: len(self.load("events").snapshots()) == 1, "snapshots expire", 120)

    def fill_changes(self):
        """As Debezium writes them: an insert, a delete and its tombstone."""
        self.create(CHANGES, "cleanup.policy=compact", "strom.lake.mode=append")
        key, encode = self.encoder(f"{CHANGES}-key", record("Key", id="int"))({"id": 1}), self.encoder(f"{CHANGES}-value", ENVELOPE)
        row, source = {"id": 1, "Name": "A", "name": "a", "_partition": 2}, {"table": "order-lines"}
        self.commit(CHANGES, [encode({"after": row, "source": source, "op": "c"}), encode({"before": row, "source": source, "op": "d"}), None], key)

    def fill_clashes(self):
        """Later columns take the names of partition fields."""
        self.create("clashes", "strom.lake.partition.by=day(at),day(__timestamp)")
        first = record("Clash", at=logical("long", "timestamp-millis"))
        later = [{"name": name, "type": ["null", "string"], "default": None} for name in ("at_day", "__timestamp_day")]
        for schema in (first, first | {"fields": first["fields"] + later}):
            self.commit("clashes", [self.encoder("clashes-value", schema)({"at": 0, "at_day": "Thursday"})])
