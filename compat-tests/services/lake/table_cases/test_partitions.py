"""Tables whose records change between more partition values than a round has open files for."""

import io
import json
import random

import fastavro
import pytest
from confluent_kafka import Producer
from confluent_kafka.schema_registry import Schema, SchemaRegistryClient
from lib.cluster import until
from lib.lake import attached, catalog, duck
from lib.lake_tables.judges import FORMATS, create, http, strom
from lib.strom import Broker
from pyiceberg.transforms import BucketTransform
from pyiceberg.types import LongType

from .keyed import folder_of


def scatter(columns: int, records: int, memory: int, buckets: int = 0, hours: int = 1, in_runs: bool = False) -> None:
    """Each partition value gets one file, and readers find the rows, also by a column that has no bounds in the manifests."""
    names = [f"c{number}" for number in range(columns)]
    schema = {"type": "record", "name": "Wide", "fields": [{"name": name, "type": "long"} for name in names]}
    value_of = BucketTransform(buckets).transform(LongType()) if buckets else lambda row: 400_000 + row % hours
    order = random.Random(1).sample(range(records), records)
    if in_runs:
        order = sorted(order[::2], key=value_of) + sorted(order[1::2], key=value_of)
    with Broker([*http(), f"strom.memory.bytes={memory << 20}"], seconds=60) as broker:
        create(broker, "t", "retention.ms=-1", partitions=2)
        known = SchemaRegistryClient({"url": f"http://{broker.admin}"}).register_schema("t-value", Schema(json.dumps(schema), "AVRO"))
        producer, parsed = Producer({"bootstrap.servers": broker.bootstrap}), fastavro.parse_schema(schema)
        for row in order:
            value = io.BytesIO()
            fastavro.schemaless_writer(value, parsed, {name: row + shift for shift, name in enumerate(names)})
            producer.produce("t", b"\0" + known.to_bytes(4, "big") + value.getvalue(), timestamp=(400_000 + row % hours) * 3_600_000)
        assert producer.flush(60) == 0
        del producer
        term = f"bucket({buckets}, c0)" if buckets else "hour(__timestamp)"
        strom(broker, "config", "set", "--topic", "t", FORMATS, f"strom.lake.partition.by={term}", "strom.lake.maintenance=false")
        until(lambda: strom(broker, "lake", "flush", "t", "--timeout", "5m"), "a flush", 600)

        table = catalog(broker).load_table("strom.t")
        files = [task.file for task in table.scan().plan_files()]
        assert sorted(file.partition[0] for file in files for _ in range(file.record_count)) == sorted(map(value_of, range(records)))
        assert len(files) == len({file.partition[0] for file in files}), len(files)
        last = table.schema().find_field(names[-2]).field_id
        assert not any(last in file.lower_bounds for file in files)
        assert table.scan(f"c0 = 2 and {names[-2]} = {columns}").to_arrow().num_rows == 1
        delta = duck("delta")
        delta.execute(f"CREATE VIEW t AS FROM delta_scan('{folder_of(broker, 't')}')")
        for sql, name in (attached(broker), "lake.strom.t"), (delta, "t"):
            assert sql.execute(f"SELECT c0 FROM {name} WHERE c0 = 2 AND {names[-2]} = {columns}").fetchall() == [(2,)]
        rows = delta.execute(f"SELECT {', '.join(names)} FROM t ORDER BY c0").fetchall()
        assert rows == [tuple(range(row, row + columns)) for row in range(records)]
        assert strom(broker, "lake", "verify", "t")[0]["comparedRows"] == records


def test_scattered_rows_of_a_wide_table_get_a_file_for_each_bucket() -> None:
    scatter(columns=300, records=500, memory=16, buckets=40)


def test_runs_of_rows_get_a_file_for_each_bucket() -> None:
    scatter(columns=300, records=500, memory=16, buckets=40, in_runs=True)


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_scattered_rows_get_a_file_for_each_of_1024_buckets() -> None:
    scatter(columns=300, records=5000, memory=64, buckets=1024)


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_scattered_rows_get_a_file_for_each_of_5000_hours() -> None:
    scatter(columns=8, records=20_000, memory=256, hours=5000)
