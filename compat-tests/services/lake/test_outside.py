"""An outside REST catalog takes the commits of a real broker, and pyiceberg reads the tables from it."""

import base64
import concurrent.futures
import json
import os
import pathlib
import shutil
import signal
import subprocess
import tempfile
import threading
import urllib.request
from functools import partial

import pytest
from botocore.credentials import Credentials
from confluent_kafka import Producer
from lib import commands, conda
from lib.certificates import Certificates
from lib.cluster import Node, until
from lib.lake import catalog
from lib.losses import going_back
from lib.stores import BUCKET, KEY, SECRET, Moto
from lib.strom import ROOT, Broker, NotReady, binary
from pyiceberg.catalog.rest import RestCatalog
from pyiceberg.schema import Schema
from pyiceberg.table import Table
from pyiceberg.transforms import VoidTransform
from pyiceberg.types import LongType, NestedField

from .outside_catalogs.gate import CompanyGate, Gate, SigningGate
from .outside_catalogs.mock import Mock, refusal
from .outside_catalogs.seaweed import Seaweed
from .table_cases.shop import Shop, record

LAKE = ["strom.lake=iceberg", "strom.lake.value=string", "strom.lake.commit.interval.ms=3600000"]
strom = partial(commands.run, code=0, seconds=None)
# For the cases that reach into the mock, or into its folder.
only_with_the_mock = pytest.mark.parametrize("gate", ["mock"], indirect=True)


@pytest.fixture(scope="module")
def seaweed():
    place = f"{ROOT}/compat-tests/out/seaweedfs"
    if not os.path.exists(program := shutil.which("weed") or f"{place}/bin/weed"):
        conda.create(place, "seaweedfs=4.18")
    with Seaweed(program) as server:
        yield server


@pytest.fixture(params=["mock", pytest.param("seaweed", marks=[pytest.mark.long, pytest.mark.timeout(1800)])])
def gate(request, enter):
    return enter(Gate(enter(Mock()) if request.param == "mock" else request.getfixturevalue("seaweed")))


@pytest.fixture
def broker(gate, enter):
    return enter(new_broker(gate))


def new_broker(gate, login="credential=strom:a&b:c"):
    http = ["strom.admin.listener=HTTP://127.0.0.1:0", "strom.admin.services=all"]
    return Broker([*gate.catalog.settings, *http, f"strom.lake.catalog={gate.url}", f"strom.lake.catalog.{login}"])


def create(broker, topic, *more):
    strom(broker, "topic", "create", topic, "--partitions", "2", *(word for line in [*LAKE, *more] for word in ("--config", line)))


def flush(broker, topic):
    """After a failure the committer pauses for a moment."""
    until(lambda: strom(broker, "lake", "flush", topic, code=None).returncode == 0, f"{topic} is flushed")


def add(broker, topic, value):
    strom(broker, "produce", topic, text=f"{value}\n")
    flush(broker, topic)


def outside(gate):
    return RestCatalog("outside", uri=gate.url, token=gate.token, **gate.catalog.properties)


def values_in(table):
    return sorted(table.scan().to_arrow()["value"].to_pylist())


def put(broker: Broker, topic: str, words: str) -> None:
    """The first letter of each word is its key; a word that has no more is a tombstone."""
    with Producer({"bootstrap.servers": broker.bootstrap}) as producer:
        for word in words.split():
            producer.produce(topic, key=word[0], value=word if word[1:] else None, partition=0)
        assert producer.flush(60) == 0


def orphans_of(table: Table) -> set[str]:
    """What a clean-up would delete in the table's folder."""
    used = {snapshot.manifest_list for snapshot in table.snapshots()}
    for manifest in {manifest for snapshot in table.snapshots() for manifest in snapshot.manifests(table.io)}:
        used |= {manifest.manifest_path, *(entry.data_file.file_path for entry in manifest.fetch_manifest_entry(table.io))}
    found = pathlib.Path(table.location().removeprefix("file://")).rglob("*")
    return {f"file://{path}" for path in found if path.is_file() and not path.name.endswith(".metadata.json")} - used


def test_no_row_is_lost_or_doubled_when_a_commit_fails_comes_late_or_outlives_the_broker(gate, broker):
    late, answers, committed = [], [], threading.Event()

    def lose_the_answer(commit):
        commit()
        return refusal(504, "CommitStateUnknown")

    def hold_back(commit):
        late.append(commit)
        return refusal(504, "CommitStateUnknown")

    def let_the_late_one_win(commit):
        answers.extend([late.pop()()[0], commit()[0]])
        return refusal(answers[-1], "CommitFailed")

    def kill(commit):
        answer = commit()
        broker.end(signal.SIGKILL)
        committed.set()
        return answer

    create(broker, "orders")
    for value, tricks in zip("abcd", [[], [lose_the_answer], [lambda _: refusal(503, "ServiceUnavailable")], [hold_back, let_the_late_one_win]]):
        gate.tricks, gate.token = tricks, f"token-{value}"
        add(broker, "orders", value)
        assert not gate.tricks
    assert answers == [200, 409], answers
    gate.tricks = [kill]
    strom(broker, "produce", "orders", text="e\n")
    with subprocess.Popen([binary(), "lake", "flush", "orders", "-b", broker.bootstrap], stderr=subprocess.DEVNULL) as command:
        assert committed.wait(60)
        command.kill()
    add(broker.start(), "orders", "f")
    table = outside(gate).load_table("strom.orders")
    assert values_in(table) == list("abcdef") and [field.name for field in table.spec().fields] == ["__timestamp_day"]
    assert sum(json.loads(table.current_snapshot().summary["strom.offsets"]).values()) == 6
    strom(broker, "lake", "verify", "orders")
    strom(broker, "produce", "orders", text="g\n")
    assert values_in(catalog(broker, **{name: value for name, value in gate.catalog.properties.items() if name.startswith("s3.")})
                     .load_table("live.orders")) == list("abcdefg")


def test_files_merge_and_snapshots_expire_in_the_catalog(gate):
    with new_broker(gate, f"token={gate.token}") as broker:
        create(broker, "small", "strom.lake.partition.by=none", "strom.lake.snapshot.retention.ms=1000", "strom.lake.commit.interval.ms=1000")
        values = [f"{number:02}" for number in range(12)]
        for value in values:
            add(broker, "small", value)

        def is_maintained():
            table = outside(gate).load_table("strom.small")
            return len(table.snapshots()) == 1 and int(table.current_snapshot().summary["total-data-files"]) < 8

        until(is_maintained, "files have merged and snapshots have expired", 60, pause=0.2)
        assert values_in(outside(gate).load_table("strom.small")) == values


def test_a_column_widens_and_old_rows_get_a_default_in_the_catalog(gate):
    with new_broker(gate) as broker, Producer({"bootstrap.servers": broker.bootstrap}) as producer:
        shop = Shop(broker, producer)
        settings = [LAKE[0], "strom.lake.value=schema", "strom.lake.partition.by=day(__timestamp),region"]
        strom(broker, "topic", "create", "sales", *(word for line in settings for word in ("--config", line)))
        for schema in (record("Visit", region="string"), record("Sale", weight="float"), record("Sale", weight="double", region=("string", "EU"))):
            shop.commit("sales", (None, shop.framed(schema["name"], schema, {"region": "US", "weight": 1.5})))
        until(lambda: "strom.missing.defaults" not in outside(gate).load_table("strom.sales").properties, "the file is rewritten", 60, pause=0.2)
        table = outside(gate).load_table("strom.sales")
        assert str(table.schema().find_type("weight")) == "double"
        assert table.scan(row_filter="region = 'EU'").to_arrow()["weight"].to_pylist() == [1.5]
        shop.commit("sales", (None, shop.framed("Sale", record("Sale", weight="long"), {"weight": 2})))
        assert sorted(outside(gate).load_table("strom.sales").scan().to_arrow()["weight"].drop_null().to_pylist()) == [1.5, 1.5, 2.0]


def test_a_table_of_others_is_left_alone_and_a_dropped_one_stays_in_the_catalog(gate, broker):
    create(broker, "first")
    flush(broker, "first")
    theirs = outside(gate).create_table("strom.taken_name", Schema(NestedField(1, "id", LongType())))
    create(broker, "Taken.name")
    add(broker, "Taken.name", "a")
    assert outside(gate).load_table("strom.taken_name").metadata == theirs.metadata
    name = f"strom.{catalog(broker).load_table(('strom', 'Taken.name')).location().rpartition('/')[2]}"
    assert name.startswith("strom.taken_name__")
    strom(broker, "config", "delete", "--topic", "Taken.name", "strom.lake")
    assert f"it stays in the catalog as {name}" in strom(broker, "lake", "drop", "Taken.name").stdout
    assert broker.says("dropped a table") and values_in(outside(gate).load_table(name)) == ["a"]
    strom(broker, "config", "set", "--topic", "Taken.name", "strom.lake=iceberg")
    add(broker, "Taken.name", "b")
    assert values_in(outside(gate).load_table(name)) == ["a", "b"]
    with outside(gate).load_table(name).update_schema() as update:
        update.add_column("theirs", LongType())
    strom(broker, "produce", "Taken.name", text="c\n")
    assert "another writer has changed the table's columns" in strom(broker, "lake", "flush", "Taken.name", code=None).stderr
    used = outside(gate).load_table(name).schema().find_field("theirs").field_id
    with outside(gate).load_table(name).update_schema() as update:
        update.delete_column("theirs")
    strom(broker, "config", "set", "--topic", "Taken.name", "strom.lake.key=string")
    flush(broker, "Taken.name")
    assert values_in(outside(gate).load_table(name)) == ["a", "b", "c"]
    assert outside(gate).load_table(name).schema().find_field("__key_decoded").field_id > used


def test_a_backup_that_lacks_one_commit_stops_and_can_begin_another_table(gate, broker):
    create(broker, "restored")
    add(broker, "restored", "a")
    create(broker, "healthy")
    add(broker, "healthy", "a")
    broker.end()
    backup = shutil.copytree(broker.data, f"{broker.home}/backup")
    add(broker.start(), "restored", "b")
    broker.end()
    shutil.rmtree(broker.data)
    os.rename(backup, broker.data)
    broker.start()
    for partition in "01":
        strom(broker, "produce", "restored", "--partition", partition, text="x\ny\n")
    assert "runs from a backup" in strom(broker, "lake", "flush", "restored", code=None).stderr
    broker.settings.append("strom.lake.catalog.namespace=anew")
    broker.restart()
    add(broker, "healthy", "b")
    assert values_in(outside(gate).load_table("strom.healthy")) == ["a", "b"]
    strom(broker, "config", "delete", "--topic", "restored", "strom.lake")
    strom(broker, "lake", "drop", "restored")
    strom(broker, "config", "set", "--topic", "restored", "strom.lake=iceberg")
    flush(broker, "restored")
    assert [values_in(outside(gate).load_table(f"{name}.restored")) for name in ("strom", "anew")] == [list("ab"), list("axxyy")]


def test_after_a_declared_backup_a_table_goes_on_in_its_namespace_and_tells_of_the_loss(gate, broker):
    create(broker, "declared")
    strom(broker, "produce", "declared", "--partition", "0", text="a\n")
    flush(broker, "declared")
    with going_back(broker):
        strom(broker, "produce", "declared", "--partition", "0", text="b\nc\n")
        flush(broker, "declared")
    strom(broker, "config", "delete", "--topic", "declared", "strom.lake")
    strom(broker, "produce", "declared", "--partition", "0", text="x\ny\nz\n")
    strom(broker, "lake", "drop", "declared")
    strom(broker, "config", "set", "--topic", "declared", "strom.lake=iceberg")
    flush(broker, "declared")
    assert values_in(outside(gate).load_table("strom.declared")) == list("abcxyz")
    told = strom(broker, "cluster", "status", code=None).stdout
    assert "partition 0 from offset 1" in " ".join(told.split()), told
    strom(broker, "lake", "settle", "declared")
    broker.restart()
    flush(broker, "declared")
    strom(broker, "lake", "status", "--check")


def test_the_catalog_remembers_where_the_table_has_left_an_epoch(gate, broker):
    """A partition's files come back from a backup, with records that the table has passed by."""
    def restore(name):
        broker.end(signal.SIGKILL)
        shutil.rmtree(log)
        os.rename(f"{broker.home}/{name}", log)
        broker.start()

    def produce(values):
        strom(broker, "produce", "swung", "--partition", "1", text="\n".join(values))

    log = f"{broker.data}/swung-1"
    create(broker, "swung")
    produce("ab")
    flush(broker, "swung")
    strom(broker, "config", "delete", "--topic", "swung", "strom.lake")
    shutil.copytree(log, f"{broker.home}/short")
    produce("cde")
    shutil.copytree(log, f"{broker.home}/long")
    restore("short")
    strom(broker, "config", "set", "--topic", "swung", "strom.lake=iceberg")
    produce("X")
    flush(broker, "swung")
    assert values_in(outside(gate).load_table("strom.swung")) == list("Xab")
    restore("long")
    flush(broker, "swung")
    table = outside(gate).load_table("strom.swung")
    assert values_in(table) == list("Xabcde"), values_in(table)
    assert table.current_snapshot().summary["strom.offsets"] == '{"0":0,"1":5}'


@only_with_the_mock
def test_a_table_goes_on_after_legal_changes_of_another_writer(gate, broker):
    def table():
        return outside(gate).load_table("strom.shared")

    create(broker, "shared", "strom.lake.partition.by=none")
    for codec, value in [("zstd", "a"), ("gzip", "b")]:
        add(broker, "shared", value)
        table().transaction().set_properties({"write.avro.compression-codec": codec, "write.metadata.path": f"{gate.catalog.store}/elsewhere"}).commit_transaction()
        table().overwrite(table().scan().to_arrow())
    with table().update_spec() as update:
        update.add_field("value", VoidTransform(), "nothing")
    with table().update_schema() as update:
        update.update_column("value", doc="personal").set_identifier_fields("__offset")
    strom(broker, "config", "set", "--topic", "shared", "strom.lake.key=string")
    add(broker, "shared", "c")
    schema = table().schema()
    assert values_in(table()) == list("abc") and schema.find_field("__key_decoded")
    assert schema.find_field("value").doc == "personal" and schema.identifier_field_names() == {"__offset"}
    strom(broker, "lake", "verify", "shared")


@only_with_the_mock
def test_a_refused_commit_leaves_no_files_and_a_flush_refills_a_restored_catalog(gate, broker):
    create(broker, "as_in_glue")
    flush(broker, "as_in_glue")
    gate.tricks = [lambda _: refusal(403, "Forbidden")] * 2
    add(broker, "as_in_glue", "a")
    backup = gate.catalog.tables["strom"]["as_in_glue"]
    assert not orphans_of(outside(gate).load_table("strom.as_in_glue"))
    add(broker, "as_in_glue", "b")
    gate.catalog.tables["strom"]["as_in_glue"] = backup
    flush(broker, "as_in_glue")
    assert values_in(outside(gate).load_table("strom.as_in_glue")) == ["a", "b"]


@only_with_the_mock
def test_a_commit_in_doubt_is_sent_again_and_its_files_go_once_it_has_lost(gate, broker) -> None:
    def table() -> Table:
        return outside(gate).load_table("strom.doubted")

    def answering(status: int):
        return lambda _: waiting.append(orphans_of(table())) or refusal(status, "Trouble")

    def overtake(commit):
        table().append(table().scan().to_arrow())
        return commit()

    waiting = []
    create(broker, "doubted", "strom.lake.partition.by=none", "strom.lake.maintenance=false")
    flush(broker, "doubted")
    gate.tricks = [answering(status) for status in (429, 500, 400)]
    add(broker, "doubted", "a")
    assert waiting[0] and waiting == waiting[:1] * 3, waiting
    assert values_in(table()) == ["a"] and not orphans_of(table())
    gate.tricks = [overtake]
    add(broker, "doubted", "b")
    assert values_in(table()) == list("aab") and not orphans_of(table())


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_an_upsert_table_has_the_last_values_through_merges_and_a_catalog_with_one_snapshot(gate, broker) -> None:
    def is_merged() -> bool:
        return outside(gate).load_table("strom.as_in_nessie").current_snapshot().summary["total-delete-files"] == "0"

    create(broker, "as_in_nessie", "cleanup.policy=compact", "strom.lake.maintenance=false")
    gate.tricks = [lambda commit: commit() and refusal(504, "CommitStateUnknown")]
    for words in ("a1 b1 c1 d1", "a2", "b e1"):
        put(broker, "as_in_nessie", words)
        flush(broker, "as_in_nessie")
    assert values_in(outside(gate).load_table("strom.as_in_nessie")) == ["a2", "c1", "d1", "e1"] and not is_merged()
    strom(broker, "config", "set", "--topic", "as_in_nessie", "strom.lake.maintenance=true")
    until(lambda: flush(broker, "as_in_nessie") or is_merged(), "the deleted rows leave their file", 60)
    assert values_in(outside(gate).load_table("strom.as_in_nessie")) == ["a2", "c1", "d1", "e1"]
    strom(broker, "lake", "verify", "as_in_nessie")


def test_the_rows_of_an_upsert_table_move_between_the_partitions_of_two_specs(gate, broker) -> None:
    create(broker, "moving", "cleanup.policy=compact", "strom.lake.history=changelog", "strom.lake.maintenance=false")
    for terms, words in ("truncate(1,value)", "a1 b1 c1"), ("bucket(1,__key)", "a2 d1 e1"), ("value", "d2 b"):
        strom(broker, "config", "set", "--topic", "moving", f"strom.lake.partition.by={terms}")
        put(broker, "moving", words)
        flush(broker, "moving")
    table = outside(gate).load_table("strom.moving")
    assert values_in(table) == ["a2", "c1", "d2", "e1"] and not orphans_of(table)
    assert [table.scan(f"value = '{value}'").to_arrow().num_rows for value in ("d1", "d2")] == [0, 1]
    tasks = list(table.scan().plan_files())
    assert len({task.file.spec_id for task in tasks}) == 3 and any(task.delete_files for task in tasks)
    strom(broker, "lake", "verify", "moving", "moving__changelog")


@only_with_the_mock
def test_an_upsert_table_stops_at_the_commit_of_another_and_keeps_its_history_from_clean_ups(gate, broker) -> None:
    def table() -> Table:
        return outside(gate).load_table("strom.keyed")

    def failure(command: str) -> str:
        return " ".join(strom(broker, "lake", command, "keyed", code=None).stderr.split())

    def compact() -> None:
        last = table().current_snapshot()
        snapshot = json.loads(last.model_dump_json()) | {
            "snapshot-id": 2, "parent-snapshot-id": last.snapshot_id, "sequence-number": last.sequence_number + 1, "summary": {"operation": "replace"}}
        updates = [{"action": "add-snapshot", "snapshot": snapshot}, {"action": "set-snapshot-ref", "ref-name": "main", "type": "branch", "snapshot-id": 2}]
        gate.catalog.answer("POST", "/v1/the%3Ahouse/namespaces/strom/tables/keyed", json.dumps({"requirements": [], "updates": updates}))

    create(broker, "keyed", "cleanup.policy=compact", "strom.lake.history=changelog", "strom.lake.maintenance=false")
    gate.tricks = [lambda _: refusal(400, "BadRequest")]
    for words in ("a1 b1 c1", "a2"):
        put(broker, "keyed", words)
        flush(broker, "keyed")
    assert not orphans_of(table()) and not orphans_of(catalog(broker).load_table("strom.keyed__changelog"))
    own = table().current_snapshot().snapshot_id
    compact()
    assert not failure("verify") and not failure("flush") and broker.says("undid another writer's compaction")
    assert table().current_snapshot().snapshot_id == own
    table().delete("value = 'a2'")
    put(broker, "keyed", "b")
    assert all(f"since Strom's snapshot {own}" in failure(command) for command in ("flush", "verify"))
    until(lambda: "another writer has committed" in " ".join(strom(broker, "cluster", "status", code=None).stdout.split()), "the alert", pause=0.2)
    table().manage_snapshots().rollback_to_snapshot(own).commit()
    strom(broker, "config", "delete", "--topic", "keyed", "strom.lake")
    assert "strom-histories/" in strom(broker, "lake", "drop", "keyed").stdout
    strom(broker, "config", "set", "--topic", "keyed", "strom.lake=iceberg", "strom.lake.history=binlog")
    assert "has another strom.lake.mode" in failure("flush")
    strom(broker, "config", "set", "--topic", "keyed", "strom.lake.history=changelog")
    flush(broker, "keyed")
    assert values_in(table()) == ["a2", "c1"]
    changes = catalog(broker).load_table("strom.keyed__changelog").scan().to_arrow()
    changes = changes.sort_by([("__commit", "ascending"), ("__change", "descending")])
    assert changes["__change"].to_pylist() == ["+I", "+I", "+I", "-U", "+U", "-D"]
    strom(broker, "lake", "verify", "keyed", "keyed__changelog")


@only_with_the_mock
def test_a_topic_that_is_created_again_has_the_same_name_in_both_catalogs(gate, broker) -> None:
    def begin(topic: str, value: str) -> None:
        create(broker, topic)
        add(broker, topic, value)

    for topic in ("again", "as_in_glue_again"):
        begin(topic, "old")
        strom(broker, "topic", "delete", topic)
        begin(topic, "new")
    new, old, kept, _ = json.loads(strom(broker, "lake", "status", "--json", "--check").stdout)
    assert new["location"] != old["location"]
    for told, value in ((new, "new"), (old, "old")):
        name = f"strom.{told['table']}"
        assert told["outsideName"] == name and values_in(outside(gate).load_table(name)) == values_in(catalog(broker).load_table(name)) == [value]
    assert f"as_in_glue_again is {kept['outsideName']} in the external catalog" in strom(broker, "lake", "status").stdout
    strom(broker, "config", "delete", "--topic", "again", "strom.lake")
    strom(broker, "lake", "drop", "again")
    strom(broker, "topic", "delete", "again")
    assert broker.says("dropped a table")
    begin("again", "third")
    assert values_in(outside(gate).load_table("strom.again")) == ["third"]


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_tokens_come_from_a_provider_or_a_file_under_a_private_authority_and_are_renewed() -> None:
    def settings(*lines: str) -> list[str]:
        lines += ("headers=Polaris-Realm=a%2Cb", "namespace=company.sales")
        return [*mock.settings, f"strom.lake.catalog={gate.url}", *(f"strom.lake.catalog.{line}" for line in lines)]

    with tempfile.TemporaryDirectory() as home, Mock() as mock, CompanyGate(mock, Certificates(home).broker("127.0.0.1")) as gate:
        login = ["credential=id:s", "scope=x y", "audience=lake", f"token.url={gate.url.removesuffix('/api')}/login"]
        with Broker(settings(*login)) as broker:
            create(broker, "guarded")
            assert "strom.lake.catalog.ca.location" in strom(broker, "lake", "flush", "guarded", code=None).stderr
        with Broker(settings(*login, f"ca.location={home}/ca.pem")) as broker:
            create(broker, "guarded")
            add(broker, "guarded", "a")
            for gate.refusal, gate.seconds in ((401, 3600), (403, 3600), (419, 1)):
                gate.tokens.clear()
                strom(broker, "lake", "status", "--check")
            given = gate.logins
            until(lambda: strom(broker, "lake", "status", "--check") and f"opaque-{given + 1}" in gate.used, "a token is renewed without a refusal")
        with Broker(settings(f"token.url=file://{home}/token", f"ca.location={home}/ca.pem")) as broker:
            create(broker, "filed")
            for end in (4_000_000_000, 4_000_000_001):
                parts = [b'{"alg":"none"}', b'{"exp":%d}' % end, b""]
                gate.tokens = [".".join(base64.urlsafe_b64encode(part).decode().rstrip("=") for part in parts)]
                pathlib.Path(home, "token").write_text(gate.tokens[0], encoding="ascii")
                flush(broker, "filed")
    assert set(mock.tables["company%1Fsales"]) == {"guarded", "filed"}


def test_readers_can_attach_while_loads_hang(gate):
    def get(path):
        with urllib.request.urlopen(f"http://{broker.admin}/iceberg/v1/{path}", timeout=60) as answer:
            return answer.status

    def threads():
        return [path.read_text() for path in pathlib.Path(f"/proc/{broker.pid}/task").glob("*/comm")]

    with new_broker(gate) as broker, concurrent.futures.ThreadPoolExecutor(4) as pool:
        create(broker, "hanging")
        flush(broker, "hanging")
        with gate.lock:
            loads = [pool.submit(get, "namespaces/strom/tables/hanging") for _ in range(4)]
            until(lambda: sum(name.startswith("strom-catalog") for name in threads()) == 4, "four loads wait")
            assert get("config") == 200 and not any(load.done() for load in loads)


def test_a_broker_without_the_setting_makes_no_table_outside_the_catalog(gate):
    plain = [line for line in gate.catalog.settings if not line.startswith("strom.lake.catalog")]
    with Node(plain) as first, Node([*plain, f"strom.lake.catalog={gate.url}"], ["--join", first.bootstrap]) as second:
        strom(second, "topic", "create", "mixed", "--replica-assignment", "1", "--config", "strom.lake=iceberg")
        assert "broker 2 has strom.lake.catalog" in strom(first, "lake", "flush", "mixed", code=None).stderr


def test_a_broker_writes_no_rows_to_a_folder_that_the_committer_does_not_see(enter, monkeypatch):
    class AtHome(Node):
        def command(self):
            return ["env", "-C", self.home, *super().command()]

    gate = enter(Gate(enter(Mock("file:///proc/self/cwd/store"))))
    settings = [*gate.catalog.settings, f"strom.lake.catalog={gate.url}", f"strom.lake.catalog.token={gate.token}"]
    first = enter(AtHome(settings))
    monkeypatch.chdir(first.home)
    second = enter(AtHome(settings, ["--join", first.bootstrap]))
    strom(second, "topic", "create", "t", "--replica-assignment", "1,2", "--config", "strom.lake=iceberg")
    strom(second, "produce", "t", "--partition", "1", text="a")
    assert "broker 2 does not see the table" in " ".join(strom(first, "lake", "flush", "t", code=1).stderr.split())


def test_requests_are_signed_with_the_keys_of_the_store():
    keys = Credentials(KEY, SECRET, "session/token=")
    with Moto() as s3, Mock(f"s3://{BUCKET}/tables") as glue, SigningGate(glue, keys, "glue", "eu-central-1") as gate:
        settings = [*glue.settings, *s3.settings()[1:], f"strom.tier.session.token={keys.token}", f"strom.lake.catalog={gate.url}"]
        with Broker([*settings, "strom.lake.catalog.sigv4=glue:us-west-2"]) as broker:
            create(broker, "signed")
            strom(broker, "produce", "signed", text="a\n")
            assert "403, InvalidSignature" in strom(broker, "lake", "flush", "signed", code=None).stderr
            broker.settings[-1] = "strom.lake.catalog.sigv4=glue:eu-central-1"
            broker.restart()
            add(broker, "signed", "b")
            assert glue.tables["strom"]["signed"].current_snapshot().summary["total-records"] == "2"
            strom(broker, "lake", "verify", "signed")


def test_wrong_settings_are_named_without_their_secrets(gate):
    with new_broker(gate, "credential=strom:wrong-secret") as broker:
        create(broker, "refused")
        strom(broker, "produce", "refused", text="a\n")
        assert "does not give a token: 401, invalid_client" in strom(broker, "lake", "flush", "refused", code=None).stderr
        assert "wrong-secret" not in broker.last_words()
    url, store, signed = f"strom.lake.catalog={gate.url}", gate.catalog.settings, "strom.lake.catalog.sigv4=glue:eu-central-1"
    bucket = ["strom.lake.store=s3://tables", f"strom.tier.endpoint=http://127.0.0.1:{gate.server_port}"]
    for settings, words in [
        ([url], "needs strom.lake.store"), ([*store, url.replace("//", "//a:b@")], "without credentials"),
        ([*store, url, "strom.lake.catalog.credential=wrong-secret"], "must be ID:SECRET"),
        ([*store, "strom.lake.catalog.token=wrong-secret"], "has no effect without"), ([store[0] + "/a#b"], "without ? and #"),
        ([*store, url, f"strom.lake.catalog.token.url={gate.url}"], "needs strom.lake.catalog.credential"),
        ([*store, url, "strom.lake.catalog.headers=a=wrong-secret%0A"], "not a valid NAME=VALUE"),
        ([*store, url, "strom.lake.catalog.sigv4=true"], "SERVICE:REGION"),
        (["strom.lake.store=file:///dev/null/tables", url, signed], "signs with the keys"),
        ([*bucket, url, signed, "strom.lake.catalog.token=wrong-secret"], "excludes strom.lake.catalog.token"),
    ]:
        broker = Broker(settings)
        try:
            with broker:
                raise AssertionError(f"a broker starts with {settings}")
        except NotReady as problem:
            assert words in " ".join(str(problem).split()) and "wrong-secret" not in str(problem), problem
            broker.__exit__()
