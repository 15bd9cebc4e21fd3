"""Settings and acts that would harm a table are refused, or leave a trace."""

import json
import os
import pathlib
import secrets
import shutil
import subprocess
import tempfile
import time

import pytest
from deltalake import DeltaTable
from lib.cluster import Node, until
from lib.commands import run
from lib.lake import attached, catalog
from lib.lake_tables.judges import FORMATS, NEVER, create, fails, http, status, strom
from lib.programs import passes
from lib.strom import Broker, binary
from strom import lake

from .keyed import TEXTS, folder_of, readings, write
from .shop import record


def produce(broker, topic, lines="a\n", *flags):
    subprocess.run([binary(), "produce", topic, *flags, "-b", broker.bootstrap], input=lines, text=True, check=True)


def test_harmful_settings_are_refused(broker):
    create(broker, "t", *NEVER)
    for words, reason in [
        ("--topic t strom.lake.key=variant", "for good"), ("--topic t strom.lake.partition.by=[a]", "strom.lake.partition.by"),
        ("--topic t strom.lake.retention.ms=1 strom.lake.maintenance=false", "would delete nothing"),
        ("--broker 1 strom.lake.retention.ms=1", "on each topic"), ("--broker 1 strom.lake.stor=x", "no setting"),
    ]:
        assert reason in " ".join(strom(broker, "config", "set", *words.split(), code=1).split()), words
    strom(broker, "config", "delete", "--topic", "t", "strom.lake")
    strom(broker, "config", "set", "--topic", "t", "strom.lake=iceberg", "strom.lake.key=variant")


def test_a_new_default_policy_opens_no_table_to_the_settings_of_another_shape(broker):
    strom(broker, "config", "set", "--broker", "all", "log.cleanup.policy=compact")
    create(broker, "t", *NEVER)
    strom(broker, "lake", "flush", "t")
    strom(broker, "config", "set", "--broker", "all", "log.cleanup.policy=delete")
    assert "strom.lake.mode=upsert" in strom(broker, "config", "set", "--topic", "t", "strom.lake=iceberg,hudi", code=1)
    strom(broker, "config", "set", "--topic", "t", "max.message.bytes=2000000")
    strom(broker, "config", "set", "--topic", "t", "strom.lake.mode=upsert", "strom.lake.delete.lag.ms=1")


def test_live_has_no_table_that_its_topic_does_not_fill(broker):
    url = f"http://{broker.admin}"
    create(broker, "Orders", *NEVER)
    create(broker, "orders")
    produce(broker, "Orders")
    assert lake.read(url, "Orders").num_rows == 1
    fails("no table orders", lambda: lake.read(url, "orders"))
    strom(broker, "config", "delete", "--topic", "Orders", "strom.lake")
    fails("has no strom.lake", lambda: lake.read(url, "Orders"))
    assert lake.read(url, "Orders", live=False).num_rows == 1 and catalog(broker).list_tables("live") == []


def test_a_folder_that_is_away_stops_no_start_and_loses_no_tail():
    with tempfile.TemporaryDirectory() as home:
        os.symlink(f"{home}/mount", f"{home}/link")
        with Broker([*http(), f"strom.lake.store=file://{home}/link/tables"], seconds=60) as broker:
            for topic in ("kept", "deleted"):
                create(broker, topic, *NEVER)
                produce(broker, topic)
            until(lambda: "cannot be used as a folder" in status(broker, "kept")["error"], "the reason", 60)
            assert "--topic kept strom.lake" in " ".join(run(broker, "topic", "delete", "kept", code=1).stderr.split())
            produce(broker, "kept")
            strom(broker, "config", "delete", "--topic", "deleted", "strom.lake")
            create(broker, "empty", *NEVER)
            strom(broker, "topic", "delete", "deleted", "empty")
            os.mkdir(f"{home}/mount")
            until(lambda: lake.read(f"http://{broker.admin}", "kept").num_rows == 2, "the table", 60)


def test_an_empty_folder_does_not_hide_the_tables_of_another_directory():
    class TwoDisks(Broker):
        def command(self):
            return [f"{self.home}/a,{self.home}/b" if word == self.data else word for word in super().command()]

    with TwoDisks(http(), seconds=60) as broker:
        create(broker, "t", *NEVER)
        produce(broker, "t")
        strom(broker, "lake", "flush", "t")
        broker.end()
        os.rename(f"{broker.home}/a/lake", f"{broker.home}/b/lake")
        pathlib.Path(broker.home, "a/lake/.incoming").mkdir(parents=True)
        assert status(broker.start(), "t")["rows"] == 1


def test_bounds_do_not_hide_nan_from_duckdb():
    with Broker(http(), seconds=60) as broker, tempfile.NamedTemporaryFile("w", suffix=".avsc", buffering=1) as schema:
        schema.write('"float"\n')
        subprocess.run([binary(), "schema", "add", "t-value", schema.name, "--registry", f"http://{broker.admin}"], check=True, capture_output=True)
        create(broker, "t", partitions=1)
        subprocess.run([binary(), "produce", "t", "-b", broker.bootstrap], input=b"\0\0\x80\x3f\n\0\0\xc0\x7f\n", check=True)
        strom(broker, "config", "set", "--topic", "t", *NEVER, "strom.lake.value=latest")
        assert attached(broker).execute("SELECT __offset FROM lake.live.t WHERE value = 'nan'").fetchall() == [(1,)]


def fill_with_a_row(broker, topic, types, *settings):
    """Its Avro fields have these names and types, and the value 1."""
    schema = {"type": "record", "name": "Row", "fields": [{"name": name, "type": kind} for name, kind in types.items()]}
    add = [binary(), "schema", "add", f"{topic}-value", "-", "--type", "avro", "--registry", f"http://{broker.admin}"]
    subprocess.run(add, input=json.dumps(schema), text=True, check=True, capture_output=True)
    create(broker, topic, FORMATS, "strom.lake.value=latest", *settings, partitions=1)
    produce(broker, topic, "\2" * len(types))
    strom(broker, "lake", "flush", topic)


def test_readers_find_the_feature_for_required_columns(broker):
    """Delta for Spark, whose jars PyPI lacks, refuses such a table with DELTA_FEATURES_PROTOCOL_METADATA_MISMATCH otherwise."""
    fill_with_a_row(broker, "deletionVectors", {"id": "long"}, "strom.lake.mode=upsert")
    fill_with_a_row(broker, "timestampNtz", {"at": {"type": "long", "logicalType": "local-timestamp-micros"}})
    for feature in ("timestampNtz", "deletionVectors"):
        protocol = DeltaTable(folder_of(broker, feature)).protocol()
        assert (protocol.reader_features, set(protocol.writer_features)) == ([feature], {feature, "invariants"}), protocol


def test_readers_find_fields_with_the_names_of_arrows_own(broker):
    names = ["__filename", "__batch_index", "__fragment_index", "__last_in_fragment"]
    fill_with_a_row(broker, "t", dict.fromkeys(names, "long"))
    for reader, table in readings(broker, "t"):
        assert [table[f"{name}__2"].to_pylist() for name in names] == [[1]] * 4, reader


def test_verify_finds_a_changed_value(broker):
    # With different times, the two files can differ in their size, which is another finding.
    now = time.time_ns() // 1_000_000
    for topic, text in ("t", "alpha"), ("other", "omega"):
        create(broker, topic, *NEVER, "strom.lake.value=string", "strom.lake.partition.by=none", partitions=1)
        produce(broker, topic, json.dumps({"value": text, "timestamp": now}), "--records")
        strom(broker, "lake", "flush", topic)
    assert strom(broker, "lake", "verify", "t")[0]["sampledRows"] == 1
    (own,), (other,) = (pathlib.Path(folder_of(broker, topic)).rglob("*.parquet") for topic in ("t", "other"))
    own.write_bytes(other.read_bytes())
    broker.restart()
    (found,) = strom(broker, "lake", "verify", "t", code=1)
    assert found["changedRows"] == 1 and "value at 0:0" in found["problems"][0], found


def test_a_lost_file_stops_only_its_partition(broker):
    create(broker, "t", *TEXTS[:2], *TEXTS[3:], "strom.lake.maintenance=false", partitions=2)
    write(broker, "a:1 b:1", partition=0)
    (lost,) = pathlib.Path(folder_of(broker, "t")).rglob("*.parquet")
    write(broker, "c:1", partition=1)
    # The index now has the file's keys, so only the search for a replaced row needs it.
    write(broker, "e:1", partition=0)
    lost.unlink()
    for partition, pairs in enumerate(["a:2", "d:1"]):
        write(broker, pairs, partition, flushes=False)
    assert lost.name in "".join(run(broker, "lake", "flush", "t", code=1).stderr.split())
    assert status(broker, "t")["nextOffsets"] == [3, 2]


def test_only_duckdb_gets_false_times(broker):
    create(broker, "t", *NEVER)
    produce(broker, "t")
    live, stored = (catalog(broker).load_table((space, "t")).current_snapshot() for space in ("live", "strom"))
    assert live.timestamp_ms == stored.timestamp_ms
    produce(broker, "t")
    assert attached(broker).execute("SELECT count(*) FROM lake.live.t").fetchall() == [(2,)]


def test_a_payload_that_two_versions_read_differently_is_marked(shop):
    for topic, new in ("swapped", {"b": "int", "a": "int"}), ("wider", {"a": "long", "b": "long"}):
        create(shop.broker, topic, *NEVER, "strom.lake.value=latest", partitions=1)
        for fields in {"a": "int", "b": "int"}, new:
            payload = shop.framed(f"{topic}-value", record("R", **fields), {"a": 1, "b": 2})[5:]
        shop.commit(topic, (None, payload))
        assert shop.sql.execute(f"SELECT a, __error[:7] FROM lake.strom.{topic}").fetchall() == [(1, "version" if topic == "swapped" else None)]


def test_live_waits_for_a_default_and_a_truncated_decimal_gets_a_warning(shop):
    price = {"type": "bytes", "logicalType": "decimal", "precision": 6, "scale": 2}
    create(shop.broker, "t", *NEVER, "strom.lake.partition.by=__offset", partitions=1)
    shop.commit("t", *[(None, shop.framed("t-value", record("R", price=["null", price]), {"price": None}))] * 9)
    shop.producer.produce("t", shop.framed("t-value", record("R", price=["null", price], unit=("string", "kg")), {"price": None, "unit": "g"}))
    shop.producer.flush()
    rows = until(lambda: catalog(shop.broker).load_table("live.t").scan().to_arrow(), "the table", 60)
    assert sorted(rows["unit"].to_pylist(), key=str) == ["g", *["kg"] * 9]
    assert "DuckDB" in run(shop.broker, "config", "set", "--topic", "t", "strom.lake.partition.by=truncate(10,price)", code=0).stderr


@pytest.mark.release
def test_the_last_key_schema_that_a_table_can_list_raises_the_alert(shop):
    create(shop.broker, "t", *NEVER, "strom.lake.mode=upsert", partitions=1)
    keys = [shop.framed("t-key", record("Key", id="long") | {"doc": str(number)}, {"id": 1}) for number in range(257)]
    shop.commit("t", *((key, b"a") for key in keys[:9]))
    assert status(shop.broker, "t")["error"] is None
    shop.commit("t", *((key, b"a") for key in keys))
    assert "so many schemas" in status(shop.broker, "t")["error"]


def test_hudi_gets_no_instant_from_a_clock_that_is_far_ahead(enter, tmp_path):
    passes("cc", "-shared", "-fPIC", "-DSECONDS=7200", "-o", library := tmp_path / "ahead.so", "compat-tests/tables/keyed/ahead.c")
    settings = [f"strom.lake.store=file://{tmp_path}/store"]
    first = enter(Node(settings))
    second = enter(Node(settings, ["--join", first.bootstrap]))
    strom(first, "topic", "create", "t", "--replica-assignment", "2", "--config", "strom.lake=hudi")
    produce(first, "t")
    strom(first, "lake", "flush", "t")
    command = second.command
    second.command = lambda: ["env", f"LD_PRELOAD={library}", *command()]
    second.restart()
    produce(first, "t")
    assert "far ahead of the others" in " ".join(run(first, "lake", "flush", "t", code=1).stderr.split())
    second.command = command
    second.restart()
    until(lambda: strom(first, "lake", "flush", "t")[0]["nextOffsets"] == [2], "the table goes on", 60)


@pytest.mark.root
def test_a_table_stops_before_it_takes_the_room_of_the_logs(request):
    broker = Broker()
    ballast = pathlib.Path(broker.data, "ballast")
    ballast.parent.mkdir()
    if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=64m", "strom-test", broker.data], capture_output=True).returncode:
        pytest.skip("needs root, to mount a small disk")
    request.addfinalizer(lambda: shutil.rmtree(broker.home, ignore_errors=True))
    request.addfinalizer(lambda: subprocess.run(["umount", "--lazy", broker.data]))
    with broker:
        create(broker, "t", *NEVER, partitions=1)
        produce(broker, "t", "\n".join(secrets.token_urlsafe(100_000) for _ in range(120)))
        strom(broker, "lake", "flush", "t")
        ballast.write_bytes(bytes(shutil.disk_usage(broker.data).free - (9 << 20)))
        produce(broker, "t")
        assert "which the logs need" in " ".join(run(broker, "lake", "flush", "t", code=1).stderr.split())
        ballast.unlink()
        until(lambda: strom(broker, "lake", "flush", "t"), "the table goes on", 60)
