"""Topics as tables: their description, rows in Arrow, changes, look-ups and prepared transactions.

The tests of Flink and Spark share these helpers. Records are encoded by fastavro, and read by pyarrow.
"""

import io
import json
import random
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal

import fastavro
import pyarrow
import strom

from .cluster import until
from .commands import strom as command
from .lake import attached
from .records import create, register, request, write

#: The settings of a broker that compacts soon, and those of such a topic.
EAGER = ["log.cleaner.backoff.ms=100", "transaction.state.log.num.partitions=3"]
COMPACTING = {"min.compaction.lag.ms": "0", "segment.ms": "1", "min.cleanable.dirty.ratio": "0"}
CHANGES = ("cleanup.policy=compact", "strom.changes=true")
INDEXED = ("cleanup.policy=compact", "strom.index=key")


def record(title, /, **fields):
    return {"type": "record", "name": title, "fields": [{"name": name, "type": kind} for name, kind in fields.items()]}


def logical(kind, name, **more):
    return {"type": kind, "logicalType": name, **more}


class Topic:
    """A topic of Avro records, whose keys have the named fields of the values."""

    def __init__(self, api, name, fields, *settings, key=(), partitions=1):
        self.api, self.name = api, name
        create(api, name, partitions, *settings)
        self.value = self.encoder("value", record("Row", **fields))
        self.key = self.encoder("key", record("Key", **{each: fields[each] for each in key})) if key else lambda _: None

    def encoder(self, part, schema):
        (_, frame), parsed = register(self.api, f"{self.name}-{part}", schema), fastavro.parse_schema(schema)

        def encode(row):
            fastavro.schemaless_writer(out := io.BytesIO(), parsed, row)
            return frame + out.getvalue()

        return encode

    def write(self, rows, **settings):
        """A row may have `deleted`, `partition` and `timestamp`."""
        write(self.api, self.name, (
            {"key": self.key(row), "value": None if row.get("deleted") else self.value(row)}
            | {name: row[name] for name in ("partition", "timestamp") if name in row} for row in rows
        ), partitioner="murmur2_random", enable_idempotence=True, queue_buffering_max_messages=0, **settings)

    def describe(self, **query):
        return self.api.get(f"/topics/{self.name}/table", **query)

    def configure(self, settings):
        self.api.patch(f"/topics/{self.name}/configs", {"configs": settings})

    def page(self, status=200, partition=0, **query):
        return arrow(self.api, f"/topics/{self.name}/partitions/{partition}/rows", None, status, **query)

    def pages(self, start=0, **query):
        """The rows of partition 0 up to its end, as tuples."""
        found, end = [], self.describe()["partitions"][0]["endOffset"]
        while start < end:
            page, start = self.page(**{"from": start}, **query)
            found += tuples(page)
        return found

    def look_up(self, by, values, status=200, **query):
        answer = arrow(self.api, f"/topics/{self.name}/lookups", json.dumps({"by": by, "values": values}), status, **query)
        return sorted(tuples(answer[0])) if status == 200 else answer

    def compact(self, filler):
        """Compacts all that is there, for which it writes a row again and again."""
        before = self.describe()["partitions"][0]["endOffset"]
        self.configure(COMPACTING)

        def is_compacted():
            self.write([filler])
            keys = self.page(columns="__key", to=before)[0][0]
            return len(keys) == len(keys.unique())

        until(is_compacted, "compaction", 120, 0.2, ignored=())
        self.configure(dict.fromkeys(COMPACTING))


def arrow(api, path, body, status, **query):
    """The table and the next offset of an answer, or the message of an error."""
    with request(api, f"/api/v1{path}", body, **query) as answer:
        data = answer.read()
    assert answer.status == status, (answer.status, data[:500])
    if status != 200:
        return json.loads(data)["error"]["message"]
    table = pyarrow.ipc.open_stream(data).read_all()
    table.validate(full=True)
    return table, int(answer.headers.get("Strom-Next-Offset", -1))


def read(api, topic, *columns, **options):
    return strom.read(f"http://{api.broker.admin}", topic, columns=columns or None, headers=api.headers, **options)


def lake_of(api):
    """DuckDB with the broker's catalog as `lake`, under the login of `api`."""
    if not api.login:
        return attached(api.broker)
    user, password = api.login.split(":", 1)
    return attached(api.broker, f"CLIENT_ID '{user}', CLIENT_SECRET '{password}', OAUTH2_SERVER_URI 'http://{api.broker.admin}/iceberg/v1/oauth/tokens'")


def read_lake(api, topic):
    """The rows of the lake table by their ids. DuckDB reads them, because pyiceberg turns some null lists into empty ones."""
    command(api.broker, "lake", "flush", topic)
    return pyarrow.table(lake_of(api).sql(f"SELECT * FROM lake.strom.{topic} ORDER BY id"))


def tuples(table):
    return list(zip(*(column.to_pylist() for column in table.columns)))


def updates(dice, count, keys, deletes=0.2):
    return [{"id": dice.randrange(keys), "n": dice.randrange(1000), "deleted": dice.random() < deletes} for _ in range(count)]


def apply(rows, model):
    """Applies `updates` to a dictionary, and returns their changes."""
    changes = []
    for row in rows:
        old = model.pop(row["id"], None)
        if old is not None:
            changes.append(("-D" if row["deleted"] else "-U", row["id"], old))
        if not row["deleted"]:
            changes.append(("+I" if old is None else "+U", row["id"], row["n"]))
            model[row["id"]] = row["n"]
    return changes


def with_two_key_schemas(api, name):
    """Key 0 has only the older schema, key 2 only the newer, and key 1 both."""
    topic = Topic(api, name, {"id": "int", "n": "long"}, *INDEXED, key=["id"])
    topic.write([{"id": 0, "n": 10}, {"id": 1, "n": 11}])
    topic.key = topic.encoder("key", record("Key", id="long"))
    topic.write([{"id": 1, "n": 21}, {"id": 2, "n": 22}])
    return topic


def with_protobuf_zeros(api, name):
    """The rows (0, 0) and (1, 0) of id and n."""
    configs = {"cleanup.policy": "compact", "strom.index": "key,value.n"}
    api.post("/topics", {"topic": name, "partitions": 2, "configs": configs}, 201)
    _, key = register(api, f"{name}-key", 'syntax = "proto3"; message K { int64 id = 1; }', "PROTOBUF")
    _, value = register(api, f"{name}-value", 'syntax = "proto3"; message V { int64 n = 1; }', "PROTOBUF")
    write(api, name, [{"key": key + b"\0" + payload, "value": value + b"\0"} for payload in (b"", b"\x08\x01")])


MOMENTS = [datetime(2026, 12, 1, 10) + timedelta(microseconds=step) for step in (0, 1, 999, 1000, -2 * 10**15 - 1)]
POINT = record("Point", x=["null", "long"], tags=["null", {"type": "array", "items": ["null", "string"]}])
POINTS = [{"x": 1, "tags": ["a", None, ""]}, {"x": None, "tags": []}, {"x": 0, "tags": None}]
#: For each column its Avro type, and values to choose from.
EVERY_TYPE = {
    "flag": ("boolean", [True, False]),
    "small": ("int", [0, -1, 7, 2**31 - 1]),
    "big": ("long", [0, 5, -(2**63), 2**63 - 1]),
    "ratio": ("float", [0.0, 1.5, -0.25]),
    "weight": ("double", [0.0, 0.1, -1e300, 2.5]),
    "word": ("string", ["", "tea", "it's", "Tee", "té", "a or b", "😀"]),
    "data": ("bytes", [b"", b"\0\xff"]),
    "suit": ({"type": "enum", "name": "Suit", "symbols": ["A", "B"]}, ["A", "B"]),
    "price": (logical("bytes", "decimal", precision=9, scale=2), [Decimal("0.00"), Decimal("-0.01"), Decimal("19.90")]),
    "total": (logical("fixed", "decimal", precision=18, scale=1, size=8) | {"name": "Total"}, [Decimal("-5.5"), Decimal("1" * 17 + ".1")]),
    "huge": (logical("bytes", "decimal", precision=38, scale=0), [Decimal(1 - 10**38), Decimal(10**20)]),
    "born": (logical("int", "date"), [date(1969, 12, 31), date(2024, 2, 29)]),
    "alarm": (logical("int", "time-millis"), [time(0), time(13, 5, 0, 250000)]),
    "seen": (logical("long", "timestamp-micros"), [moment.replace(tzinfo=UTC) for moment in MOMENTS]),
    "wall": (logical("long", "local-timestamp-micros"), MOMENTS),
    "spot": (POINT, POINTS),
    "route": ({"type": "array", "items": ["null", "Point"]}, [[], [None], POINTS]),
    "grid": ({"type": "array", "items": {"type": "array", "items": "boolean"}}, [[], [[]], [[True], [], [False, True]]]),
    "places": ({"type": "map", "values": ["null", "Point"]}, [{}, {"a": None, "b": POINTS[0]}]),
}


def of_every_type(api, name, *settings):
    fields = {"id": "long"} | {column: ["null", kind] for column, (kind, _) in EVERY_TYPE.items()}
    topic, dice = Topic(api, name, fields, *settings, partitions=2), random.Random(1)
    topic.write({"id": n, "partition": n % 2} | {column: dice.choice([None, *values]) for column, (_, values) in EVERY_TYPE.items()}
                for n in range(300))
    return topic


def random_filter(dice, types, depth=2):
    """A condition in SQL on `EVERY_TYPE`; `types` has the forms of the literals of times, such as `DATE {}`."""
    if depth and dice.random() < 0.6:
        first, second = (random_filter(dice, types, depth - 1) for _ in range(2))
        return dice.choice([f"({first} AND {second})", f"({first} OR {second})", f"NOT ({first})"])
    if dice.random() < 0.15:
        return f"{dice.choice(['word', 'big', 'route', 'places'])} IS {dice.choice(['', 'NOT '])}NULL"
    column = dice.choice(["flag", "small", "big", "weight", "word", "price", "total", "born", "seen", "wall"])

    def literal():
        value = dice.choice(EVERY_TYPE[column][1] + ([Decimal("-0.005"), Decimal("6.5")] if column in ("small", "price") else []))
        text = str(value).removesuffix("+00:00").replace("'", "''")
        return types.get(column, "{}").format(f"'{text}'" if isinstance(value, (str, date)) else text)

    sign = dice.choice(["=", "<>"] if column == "flag" else ["=", "<>", "<", "<=", ">", ">=", "IN", "NOT IN"])
    return f"{column} {sign} " + (f"({literal()}, {literal()})" if "IN" in sign else literal())
