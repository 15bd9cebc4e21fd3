"""Orders whose keys repeat, and what a consumer that keeps the last value of each key expects of their three tables."""

import datetime
import pathlib
import subprocess

from deltalake import DeltaTable
from lib.cluster import until
from lib.lake import attached, catalog, duck
from lib.lake_tables.judges import FORMATS, NEVER, status, strom
from lib.lake_tables.orders import Orders, place
from lib.strom import binary

UPSERTS = (FORMATS, "strom.lake.mode=upsert", "strom.lake.history=changelog,binlog")
TEXTS = (*UPSERTS, NEVER[1], "strom.lake.value=string")
OF_THE_RECORD = ("__partition", "__leader_epoch", "__offset", "__timestamp", "__key")
START = datetime.datetime(1970, 1, 1)


class KeyedOrders(Orders):
    """Some keys change often and others seldom, in every partition. One is empty, and a few records have none."""

    def record(self, number, value):
        key = self.chance.randrange(self.chance.choice([8, 200]))
        key = {0: b"", 9: None, 10: None}.get(key, b"\xff%d" % key)
        return {"key": key, "value": value if number % 7 else None, "headers": [("n", b"%d" % number), *[("none", None)] * (number % 3)]}

    def name(self, row):
        return row["__headers"][0]["value"]


def tables_of(records):
    """The rows of each table, by the suffix of its name."""
    table, changelog, binlog = {}, [], []
    for row in records:
        key, at = (row["__partition"], row.get("__key", row["__offset"])), {name: row[name] for name in OF_THE_RECORD if name in row}
        old, new = table.pop(key, None), row if "__key" not in row or "__value" in row or "__schema_id" in row else None
        if old:
            changelog.append(old | at | {"__change": "-U" if new else "-D"})
        if new:
            table[key] = new
            changelog.append(new | {"__change": "+U" if old else "+I"})
        if old or new:
            binlog.append(plain(at | {"__change": "update" if old and new else "insert" if new else "delete", "before": old, "after": new}))
    return {"": sorted(table.values(), key=place), "__changelog": changelog, "__binlog": binlog}


def plain(value, name=""):
    """A reader's row as `Orders.row` has it."""
    if isinstance(value, dict):
        return {key: plain(each, key) for key, each in value.items() if each is not None and key != "__commit"}
    if isinstance(value, datetime.datetime):
        return (value.replace(tzinfo=None) - START) // datetime.timedelta(microseconds=1)
    return True if name == "__error" else value


def same(reader, table, expected):
    rows = sorted(map(plain, table.to_pylist(maps_as_pydicts="strict")), key=lambda row: (place(row), row.get("__change") == "+U"))
    for row, wanted in zip(rows, expected):
        assert row == wanted, f"{reader} has\n{row}\nand the consumer\n{wanted}"
    assert len(rows) == len(expected), f"{reader} has {len(rows)} rows, and the consumer {len(expected)}"


def folder_of(broker, name):
    location = status(broker, name)["location"]
    return f"{broker.data}/lake/{location.split('/', 3)[3]}" if location.startswith("s3://") else location.removeprefix("file://")


def readings(broker, name, s3=None):
    """The table as each reader has it. `s3` is the server of a bucket."""
    folder, sql = status(broker, name)["location"] if s3 else folder_of(broker, name), attached(broker)
    if s3:
        sql.execute(s3.for_duckdb)
    yield "pyiceberg", catalog(broker, **(s3.for_iceberg if s3 else {})).load_table(("strom", name)).scan().to_arrow()
    yield "DuckDB", sql.execute(f"FROM lake.strom.{name}").to_arrow_table()
    yield "deltalake", DeltaTable(folder, storage_options=s3 and s3.for_delta).to_pyarrow_table(engine="datafusion")
    if not s3:
        yield "DuckDB by Delta", duck("delta").execute(f"FROM delta_scan('{folder}')").to_arrow_table()


def agree(broker, topic, records):
    """All readers have the three tables of these records, and Strom's own checks pass."""
    until(lambda: strom(broker, "lake", "flush", topic), "a flush", 120)
    for suffix, expected in tables_of(records).items():
        for reader, table in readings(broker, topic + suffix):
            same(f"{reader} in {topic}{suffix}", table, expected)
        told, (found,) = status(broker, topic + suffix), strom(broker, "lake", "verify", topic + suffix)
        assert (told["mode"], told["rows"], found["rows"]) == (suffix[2:] or "upsert", len(expected), len(expected)), (told, found)
        compared = [row for row in expected if (row["__change"] not in ("-U", "-D", "delete") if suffix else "__key" in row)]
        assert found["comparedRows"] == len(compared), found


def write(broker, pairs, partition=0, flushes=True):
    """`pairs` is like "a:1 b:", in which b gets a tombstone."""
    words = ["produce", "t", "-K", ":", "--empty-is-null", "-p", str(partition), "-b", broker.bootstrap]
    subprocess.run([binary(), *words], input=pairs.replace(" ", "\n"), text=True, check=True)
    if flushes:
        until(lambda: strom(broker, "lake", "flush", "t"), "a flush", 500)


def pairs_in(table):
    return sorted(f"{key.decode()}:{value}" for key, value in zip(table["__key"].to_pylist(), table["value"].to_pylist()))


def all_read(broker, pairs, s3=None, name="t"):
    for reader, table in readings(broker, name, s3):
        assert pairs_in(table) == sorted(pairs.split()), (reader, pairs_in(table)[:20])


def indexes_of(broker):
    return list(pathlib.Path(broker.data).glob("lake-keys/*"))
