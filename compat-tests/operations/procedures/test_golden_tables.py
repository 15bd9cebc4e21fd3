"""Opens the tables that a killed broker of a release has left, in Tests/Golden/tables.

`STROM=PROGRAM python -m operations.procedures.test_golden_tables COMMIT` adds the archive of that build.

The directory has merged tables, a rescaled one, and one whose schema has changed. Since version 0.5.0 it also has tables that
were loaded from a file, and altered. Each must give the rows that it had, and then go on.
"""

import functools
import json
import signal
import sys
import tarfile
from pathlib import Path

import pytest
from lib.api import SERVED, Api
from lib.cluster import until
from lib.commands import strom
from lib.lake import attached
from lib.strom import ROOT, Broker

ARCHIVES = Path(ROOT, "Tests/Golden/tables")
# Whether each release can load files and alter tables.
LOADS = {"850bf901": False, "d503ab91": True, "2010156b": True}
# Nothing may expire, however old the archives become.
SETTINGS = [*SERVED, "log.retention.ms=-1", "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1"]
KEYS = range(20)


def lines(*rows):
    return "".join(f"{key}|{json.dumps(value)}\n" for key, value in rows)


def produce(broker, topic, *rows, schema=False):
    strom(broker, "produce", topic, "-K", "|", *["--schema"] * schema, text=lines(*rows))


def await_value(broker, topic, key, value):
    until(lambda: json.loads(strom(broker, "get", topic, str(key))) == value, f"{key} in {topic}", 30, 0.1)


def table(broker, topic, *columns):
    found = (json.loads(line) for line in strom(broker, "table", "read", topic, "--json").splitlines())
    return sorted(tuple(row[name] for name in columns) for row in found)


def add_schema(broker, *fields):
    schema = {"type": "record", "name": "Reading", "fields": list(fields)}
    strom(broker, "schema", "add", "readings-value", "-", "--type", "avro", text=json.dumps(schema))


def write(broker, loads):
    run, api = functools.partial(strom, broker), Api(broker)

    def create(topic, partitions, *settings):
        run("topic", "create", topic, "--partitions", str(partitions), *(f"--config={each}" for each in settings))

    create("sums", 2, "strom.merge=aggregate:sum(n)", "strom.lake=iceberg")
    produce(broker, "sums", ("ann", {"n": 1}), ("bo", {"n": 5}), ("ann", {"n": 2}))
    await_value(broker, "sums", "ann", {"n": 3})
    create("profiles", 1, "strom.merge=partial")
    produce(broker, "profiles", ("ann", {"name": "Ann"}), ("ann", {"city": "Oslo"}))
    await_value(broker, "profiles", "ann", {"name": "Ann", "city": "Oslo"})

    create("rescaled", 2, "cleanup.policy=compact", "strom.keys.partitioner=murmur2", "strom.index=key", "strom.lake=iceberg")
    produce(broker, "rescaled", *((key, {"n": 0}) for key in KEYS))
    run("lake", "flush", "rescaled")
    run("topic", "rescale", "rescaled", "--partitions", "4")
    produce(broker, "rescaled", *((key, {"n": 1}) for key in KEYS[::2]))

    create("readings", 1, "strom.lake=iceberg")
    add_schema(broker, {"name": "n", "type": "int"})
    produce(broker, "readings", ("a", {"n": 1}), schema=True)
    run("lake", "flush", "readings")
    add_schema(broker, {"name": "n", "type": "long"}, {"name": "unit", "type": "string", "default": "kg"})
    produce(broker, "readings", ("b", {"n": 1 << 40, "unit": "g"}), schema=True)
    run("lake", "flush", "readings", "rescaled", "sums")
    if loads:
        for topic, format in ("stock", "avro"), ("plain", "plain-json"):
            run("table", "load", topic, "-", "--primary-key=id", "--partitions=2", f"--format={format}", "--type=count=int",
                "--config=strom.lake=iceberg", text="id,item,count,note\n1,tea,3,old\n2,rice,4,old\n")
            run("lake", "flush", topic)
            api.patch(f"/topics/{topic}/table", {
                "add": [{"name": "shop", "type": "string"}], "modify": [{"name": "count", "type": "long"}], "drop": ["note"]})
            api.post(f"/topics/{topic}/rows", {"rows": [{"update": {"id": 2, "count": 1 << 40, "shop": "Ulm"}}]})
        run("config", "set", "--topic", "stock", "strom.deletion.protection=true")
    # The lake tables lack the last records, and this change may not be merged yet.
    produce(broker, "sums", ("bo", {"n": 1}))


@pytest.mark.parametrize("release", LOADS)
def test_released_tables_go_on(release):
    broker = Broker(SETTINGS, seconds=60)
    with tarfile.open(ARCHIVES / f"{release}.tar.xz") as file:
        file.extractall(broker.home)
    with broker:
        run, api = functools.partial(strom, broker), Api(broker)
        await_value(broker, "sums", "bo", {"n": 6})
        produce(broker, "sums", ("ann", {"n": 4}))
        await_value(broker, "sums", "ann", {"n": 7})
        produce(broker, "profiles", ("ann", {"city": "Bern"}))
        await_value(broker, "profiles", "ann", {"name": "Ann", "city": "Bern"})

        produce(broker, "rescaled", (1, {"n": 2}))
        latest = {key: 2 if key == 1 else 1 - key % 2 for key in KEYS}
        for key, n in latest.items():
            await_value(broker, "rescaled", key, {"n": n})
        assert len(api.get("/topics/rescaled/table")["partitions"]) == 4

        produce(broker, "readings", ("c", {"n": 3, "unit": "t"}), schema=True)
        readings = [(1, "kg"), (3, "t"), (1 << 40, "g")]
        assert table(broker, "readings", "n", "unit") == readings

        loaded = ["stock", "plain"] * LOADS[release]
        stock = [(1, "tea", 3, None), (2, "rice", 1 << 40, "Ulm"), (3, "salt", 5, "Graz")]
        for topic in loaded:
            run("table", "load", topic, "-", text="id,item,count,shop\n3,salt,5,Graz\n")
            assert table(broker, topic, "id", "item", "count", "shop") == stock
            assert "note" not in run("table", "read", topic)
        if loaded:
            assert "protected against deletion" in run("topic", "delete", "stock", code=1)

        run("lake", "flush", "sums", "rescaled", "readings", *loaded)
        run("lake", "verify", "sums", "rescaled", "readings", *loaded)
        with attached(broker) as sql:
            def rows(columns, topic):
                return sorted(sql.execute(f"SELECT {columns} FROM lake.strom.{topic}").fetchall())

            assert rows("decode(__key), (decode(__value)->>'n')::int", "sums") == [("ann", 7), ("bo", 6)]
            assert rows("decode(__key)::int, (decode(__value)->>'n')::int", "rescaled") == list(latest.items())
            assert rows("n, unit", "readings") == readings
            for topic in loaded:
                assert rows("item, shop", topic) == [("rice", "Ulm"), ("salt", "Graz"), ("tea", None)]
        run("cluster", "status", "--check")


if __name__ == "__main__":
    with Broker(SETTINGS, seconds=60) as released:
        write(released, LOADS[sys.argv[1]])
        released.end(signal.SIGKILL)
        ARCHIVES.mkdir(exist_ok=True)
        with tarfile.open(ARCHIVES / f"{sys.argv[1]}.tar.xz", "w:xz") as archive:
            # RocksDB's log of its own work is no data.
            archive.add(released.data, "data", filter=lambda entry: None if entry.name.endswith("/LOG") else entry)
