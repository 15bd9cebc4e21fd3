"""What the outside readers and `strom lake` say of a table."""

import json
import pathlib
import subprocess
import urllib.request
from collections import Counter

import pyarrow
from deltalake import DeltaTable
from lib.mirror.directories import append_metadata, feature, metadata_record, sized
from lib.cluster import free_ports, until
from lib.commands import run
from lib.lake import attached, catalog
from lib.strom import ROOT, binary
from strom import lake

from .orders import PARTITIONS, place, without_nulls

FORMATS = "strom.lake=iceberg,delta"
OFTEN = "strom.lake.commit.interval.ms=100"
NEVER = ("strom.lake=iceberg", "strom.lake.commit.interval.ms=3600000")
EXAMPLES = pathlib.Path(ROOT, "examples/lake")
# The settings of brokers that have a catalog, and that soon replace a dead one.
CLUSTER = [
    "strom.admin.listener=HTTP://127.0.0.1:0", "strom.admin.services=all", "broker.session.timeout.ms=3000",
    "broker.heartbeat.interval.ms=300",
]


def http():
    """The settings of a listener for the catalog and the registry, whose port stays through restarts."""
    return [f"strom.admin.listener=HTTP://127.0.0.1:{next(free_ports(1))}", "strom.admin.services=all"]


def strom(broker, *words, code=0):
    """Runs a command. Returns its JSON, or its error if it prints nothing."""
    done = run(broker, *words, "--json", code=code, seconds=None)
    return json.loads(done.stdout) if done.stdout else done.stderr


def create(broker, topic, *settings, partitions=PARTITIONS):
    """Only a release can begin a table with mapping 1, so the broker restarts with the records that it would have written."""
    formats = [line for line in settings if line.startswith("strom.lake=") and "strom.lake.mapping=1" in settings]
    strom(broker, "topic", "create", topic, "--partitions", str(partitions),
          *(word for line in settings if line not in formats for word in ("--config", line)))
    for line in formats:
        broker.end()
        config = b"\2" + b"".join(sized(word.encode()) for word in (topic, *line.split("=")))
        append_metadata(broker.data, [feature("strom.lake.version", 2), metadata_record(4, config)])
        broker.start()


def status(broker, table):
    return strom(broker, "lake", "status", table)[0]


def metrics(broker):
    with urllib.request.urlopen(f"http://{broker.admin}/metrics", timeout=60) as page:
        samples = (line.rpartition(" ") for line in page.read().decode().splitlines() if line.startswith("strom_lake_"))
        return Counter({name: float(value) for name, _, value in samples})


def added_rows(brokers):
    """The rows that they have committed since their starts. Unlike a status, it starts no process and loads no table."""
    return sum(metrics(broker)["strom_lake_rows_total"] for broker in brokers)


def rows_of(table):
    """An Arrow table as `Orders.row` has its rows, in the same order."""
    times = table["__timestamp"].cast(pyarrow.timestamp("us", "UTC")).cast(pyarrow.int64())
    rows = table.drop_columns("__timestamp").append_column("__timestamp", times).to_pylist(maps_as_pydicts="strict")
    return [without_nulls(row | {"__error": bool(row["__error"]) or None}) for row in rows]


def same(reader, rows, expected):
    """`rows` may come in any order."""
    for row, wanted in zip(sorted(rows, key=place), expected):
        assert row == wanted, f"{reader} has\n{row}\nand the consumer\n{wanted}"
    assert len(rows) == len(expected), f"{reader} has {len(rows)} rows, and the consumer {len(expected)}"


def agree(broker, topic, expected, s3=None):
    """pyiceberg, DuckDB and deltalake have these rows, and Strom's own check passes. `s3` is the server of a bucket."""
    until(lambda: strom(broker, "lake", "flush", topic), "a flush", 120)
    table, sql = catalog(broker, **(s3.for_iceberg if s3 else {})).load_table(("strom", topic)), attached(broker)
    same("pyiceberg", rows_of(table.scan().to_arrow()), expected)
    if s3:
        sql.execute(s3.for_duckdb)
    same("DuckDB", rows_of(sql.execute(f"FROM lake.strom.{topic}").to_arrow_table()), expected)
    told = status(broker, topic)
    served = told["location"].startswith("s3://") and not s3
    location = f"{broker.data}/lake/{told['location'].rpartition('/')[2]}" if served else told["location"]
    # Maintenance may be publishing a merge; every version since the flush has all rows.
    same("deltalake", rows_of(DeltaTable(location, storage_options=s3 and s3.for_delta).to_pyarrow_table()), expected)
    assert (told["rows"], told["badRecords"]) == (len(expected), sum("__error" in row for row in expected)), told
    (found,) = strom(broker, "lake", "verify", topic)
    assert found["rows"] == found["comparedRows"] == len(expected), found


def fails(words, call):
    try:
        call()
    except lake.LakeError as error:
        assert words in str(error), error
    else:
        raise AssertionError(f"no error with {words}")


def fill_as_the_manual(broker, script="orders.sh"):
    subprocess.run(["bash", EXAMPLES / script], check=True, stdout=subprocess.DEVNULL, env={
        "PATH": "/usr/bin:/bin", "STROM": binary(), "STROM_BOOTSTRAP": broker.bootstrap, "STROM_REGISTRY": f"http://{broker.admin}",
    })


def restore(settings, *words):
    overrides = [word for line in settings for word in ("--override", line)]
    return json.loads(subprocess.check_output([binary(), "cluster", "restore", "--json", *words, *overrides]))
