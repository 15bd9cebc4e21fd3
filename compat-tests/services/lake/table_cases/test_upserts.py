"""Upsert tables and their histories."""

import json
import pathlib
import random
import shutil
import signal
import subprocess
import tempfile
import time

import pyarrow.parquet
import pytest
from lib.cluster import Cluster, until
from lib.lake import attached, catalog, duck
from lib.lake_tables.judges import CLUSTER, EXAMPLES, NEVER, OFTEN, added_rows, create, fails, fill_as_the_manual, http, status, strom
from lib.strom import binary
from strom import lake

from .keyed import TEXTS, UPSERTS, KeyedOrders, agree, all_read, folder_of, indexes_of, pairs_in, write


def refusal(broker, words):
    done = subprocess.run([binary(), *words.split(), "-b", broker.bootstrap], capture_output=True, text=True)
    assert done.returncode == 1, done
    return " ".join(done.stderr.split())


@pytest.mark.parametrize("kills", [2, pytest.param(100, marks=[pytest.mark.long, pytest.mark.timeout(7200)])])
def test_upserts_survive_kills_and_lost_indexes(kills, seed):
    """Any of three brokers is killed. Its indexes are then lost, damaged or kept, in turn."""
    def is_in_sync():
        return all(len(each["inSync"]) == 3 for each in strom(cluster, "topic", "describe", "orders")[0]["partitions"])

    chance = random.Random(seed)
    with tempfile.TemporaryDirectory() as folder, Cluster.configured(3, [f"strom.lake.store=file://{folder}", *CLUSTER]) as cluster:
        until(lambda: len(strom(cluster, "cluster", "info")["brokers"]) == 3, "three brokers", 60)
        create(cluster, "orders", *UPSERTS, OFTEN)
        until(is_in_sync, "three replicas", 60)
        orders = KeyedOrders(cluster.nodes, "orders", seed)
        for number in range(kills):
            orders.evolve(min(2, 3 * number // kills))
            before = added_rows(cluster.nodes)
            until(lambda: orders.write() or added_rows(cluster.nodes) > before + 40, "the table changes", 120, pause=0.2)
            orders.write(commits=False)
            orders.write()
            time.sleep(chance.uniform(0, 0.3))
            node = chance.choice(cluster.nodes)
            node.end(signal.SIGKILL)
            spoil_indexes(node, number % 3)
            node.start()
            until(is_in_sync, "the broker catches up", 120, pause=0.2)
            until(lambda: [strom(cluster, "topic", "elect", "orders")], "the first leaders", 60, pause=0.2)
        orders.write_all_versions()
        agree(cluster.nodes[0], "orders", orders.expected())


def spoil_indexes(broker, how):
    for index in indexes_of(broker):
        if how == 0:
            shutil.rmtree(index)
        for path in index.iterdir() if how == 1 else []:
            path.write_bytes(b"x" * path.stat().st_size)


def test_upserts_follow_unclean_elections_as_a_consumer_does():
    """Brokers 2 and 3 lead partition 1 in turns without meeting, so offsets repeat and an older epoch comes last."""
    def partition():
        return strom(first, "topic", "describe", "t")[0]["partitions"][1]

    def elect(number):
        cluster.node(5 - number).end()
        cluster.node(number).start()
        until(lambda: partition()["leader"] == number or strom(first, "topic", "elect", "t", "--unclean") is None, "an unclean election", 60, pause=0.2)

    with tempfile.TemporaryDirectory() as folder, Cluster.configured(3, [f"strom.lake.store=file://{folder}", *CLUSTER]) as cluster:
        first, settings = cluster.node(1), [word for line in (*TEXTS, "min.insync.replicas=1") for word in ("--config", line)]
        until(lambda: strom(first, "topic", "create", "t", "--replica-assignment", "1:2,2:3", *settings), "the topic")
        until(lambda: len(partition()["inSync"]) == 2, "both replicas")
        write(first, "a:1 b:1", 1)
        until(lambda: len(partition()["inSync"]) == 2, "both replicas have the records")
        cluster.node(3).end()
        until(lambda: partition()["inSync"] == [2], "one replica")
        write(first, "c:2 a:2", 1)
        strom(first, "config", "delete", "--topic", "t", "strom.lake")
        write(first, "a:late", 1, flushes=False)
        elect(3)
        strom(first, "config", "set", "--topic", "t", UPSERTS[0])
        # This d has the offset of c.
        write(first, "d:3 a:3", 1)
        write(first, "d:4 b:", 1)
        all_read(first, "a:3 c:2 d:4")
        assert strom(first, "lake", "verify", "t", code=1)[0]["surplusRows"] == 1
        elect(2)
        write(first, "d:5", 1)
        all_read(first, "a:late c:2 d:5")
        batches = lake.follow(f"http://{first.admin}", "t__changelog", wait=False, batch_rows=5)
        changes = [f"{row['__change']}{row['__key'].decode()}{row['value']}" for batch in batches for row in batch.rows.to_pylist()]
        assert " ".join(changes) == "+Ia1 +Ib1 +Ic2 -Ua1 +Ua2 +Id3 -Ua2 +Ua3 -Ud3 +Ud4 -Db1 -Ua3 +Ualate -Ud4 +Ud5", changes


def test_upserts_take_deleted_keys_out_of_the_files(broker):
    def stored():
        """The rows in the data files, whatever the delete files say."""
        tasks = catalog(broker).load_table("strom.t").scan().plan_files()
        return sum(pyarrow.parquet.read_metadata(folder / task.file.file_path.rpartition("/")[2]).num_rows for task in tasks)

    def keys(numbers, value="x"):
        return " ".join(f"{number}:{value}" for number in numbers)

    create(broker, "t", *TEXTS, "strom.lake.history=", partitions=1)
    write(broker, keys(range(20_000)))
    folder = pathlib.Path(folder_of(broker, "t"))
    write(broker, keys(range(10), ""))
    assert indexes_of(broker)
    broker.end(signal.SIGKILL)
    spoil_indexes(broker, 1)
    broker.start()
    # The vector is now a bitmap, and was a list.
    write(broker, keys(range(5000), ""))
    all_read(broker, keys(range(5000, 20_000)))
    assert stored() == 20_000
    for pattern in ("deletion_vector_*", "*_deletes.parquet"):
        path = max(folder.glob(pattern), key=lambda each: each.stat().st_size)
        whole = path.read_bytes()
        path.write_bytes(whole[:60] + bytes([whole[60] ^ 1]) + whole[61:])
        assert path.name in strom(broker, "lake", "verify", "t", code=1)[0]["problems"][0]
        path.write_bytes(whole)
    # Delta's log begins anew, with a checkpoint.
    for formats in ("iceberg", "delta"):
        strom(broker, "config", "set", "--topic", "t", f"strom.lake={formats}")
        strom(broker, "lake", "flush", "t")
    all_read(broker, keys(range(5000, 20_000)))
    write(broker, keys(range(5000, 6000), ""))
    until(lambda: stored() == 14_000, "a rewrite at 30%", 60, pause=0.2)
    write(broker, "6000: 0:again")
    assert stored() == 14_001
    strom(broker, "config", "set", "--topic", "t", "strom.lake.delete.lag.ms=1", OFTEN)
    until(lambda: stored() == 14_000, "a rewrite by age", 60, pause=0.2)
    all_read(broker, "0:again " + keys(range(6001, 20_000)))
    strom(broker, "topic", "delete", "t")
    until(lambda: not indexes_of(broker), "the index goes with the topic", 60)


def test_upserts_with_a_variant_have_deletion_vectors(broker):
    create(broker, "t", *NEVER, "cleanup.policy=compact", "strom.lake.value=variant", "strom.lake.maintenance=false")
    for pairs in ("a:1 b:2 c:3", "a:4", "b:"):
        write(broker, pairs)
    assert attached(broker).execute("SELECT __key, value::int FROM lake.live.t ORDER BY 1").fetchall() == [(b"a", 4), (b"c", 3)]
    assert list(pathlib.Path(folder_of(broker, "t")).glob("*.puffin")) and strom(broker, "lake", "verify", "t")[0]["comparedRows"] == 2


def test_upserts_refuse_what_cannot_work(broker):
    url, compacted = f"http://{broker.admin}", "topic create u --config cleanup.policy=compact --config strom.lake="
    create(broker, "t", *TEXTS)
    create(broker, "u__binlog", *NEVER)
    strom(broker, "lake", "flush", "t", "u__binlog")
    for words, reason in [
        (compacted + "hudi", "cannot do in hudi"), ("config set --topic t strom.lake=delta,paimon", "cannot do in paimon"),
        (compacted + "delta --config strom.lake.retention.ms=1", "until its tombstone"),
        (compacted + "delta --config strom.lake.history=binlog", "would name both"),
        ("topic create t__binlog --config strom.lake=iceberg", "would name both"),
        ("config set --topic u__binlog strom.lake.history=binlog", "needs an upsert table"),
        ("config set --topic u__binlog cleanup.policy=compact", "made with strom.lake.mode=append"),
        ("config set --topic t strom.lake.history=binlog", "strom.lake.history=changelog,binlog"),
        ("config set --topic u__binlog strom.lake.delete.lag.ms=1", "needs an upsert table"),
        ("config set --topic t strom.lake.delete.lag.ms=1 strom.lake.maintenance=false", "would delete nothing"),
        ("config set --topic t strom.lake.unwrap=debezium strom.lake.value=auto", "made with strom.lake.unwrap=none"),
        ("config set --topic t strom.lake.unwrap=debezium strom.lake.value=json", "needs typed fields"),
        ("config set --topic u__binlog strom.lake.unwrap=debezium strom.lake.value=auto strom.lake.mode=append", "unwrap needs an upsert table"),
        ("lake drop t__binlog", "only with its table"),
    ]:
        assert reason in refusal(broker, words), words
    fails("Follow t__changelog", lambda: next(lake.follow(url, "t")))


def test_upserts_and_their_histories_end_together(broker):
    def names():
        return [name for _, name in catalog(broker).list_tables("strom")]

    create(broker, "t", *TEXTS)
    write(broker, "a:1 b:1 a:2", flushes=False)
    assert lake.read(f"http://{broker.admin}", "t__binlog").num_rows == 3
    strom(broker, "config", "set", "--yes", "--topic", "t", "strom.lake.retention.ms=1", "strom.lake.snapshot.retention.ms=1", OFTEN)
    until(lambda: [(told["rows"], told["snapshots"]) for told in strom(broker, "lake", "status")] == [(2, 1), (0, 1), (0, 1)], "retention", 60, pause=0.2)
    folder = pathlib.Path(folder_of(broker, "t"))
    strom(broker, "topic", "delete", "t")
    create(broker, "t", *NEVER)
    strom(broker, "lake", "flush", "t")
    old = names()[1]
    assert names() == ["t", old, f"{old}__binlog", f"{old}__changelog"] and len(strom(broker, "lake", "verify")) == 4
    assert pairs_in(lake.read(f"http://{broker.admin}", old)) == ["a:2", "b:1"]
    strom(broker, "lake", "drop", old)
    until(lambda: names() == ["t"] and not any(path.is_file() for path in folder.rglob("*")), "all files go", 60)


def test_upserts_of_the_example_show_the_current_rows(broker):
    fill_as_the_manual(broker, "customers.sh")
    text = (EXAMPLES / "customers.sql").read_text().replace("localhost:9644", broker.admin)
    assert duck().execute(text).fetchall() == [(1, "Ann", "Oslo"), (3, "Cem", "Ulm")]
    assert status(broker, "customers")["rows"] == 2
    get = [binary(), "get", "customers", "--decode", "--registry", f"http://{broker.admin}", "-b", broker.bootstrap]
    ann = until(lambda: subprocess.check_output([*get, '{"id":1}']), "the index is built", 60)
    assert json.loads(ann)["after"] == {"id": 1, "name": "Ann", "city": "Oslo"}, ann
    bob = subprocess.run([*get, '{"id":2}'], capture_output=True)
    assert (bob.returncode, bob.stdout) == (1, b""), bob


@pytest.mark.long
@pytest.mark.timeout(1800)
def test_upserts_of_many_keys_fit_little_memory(seed, broker_with):
    """The backlog takes many rounds, merged files have many row groups, and in the end the index is mostly deleted keys."""
    def change(keys, value):
        write(broker, " ".join(f"{key}:{value}" for key in keys))
        last.update(dict.fromkeys(keys, value))

    def check():
        pairs = [f"{key}:{value}" for key, value in last.items() if value]
        all_read(broker, " ".join(pairs))
        assert strom(broker, "lake", "verify", "t")[0]["comparedRows"] == len(pairs)
        net = "SELECT __key, value FROM lake.strom.t__changelog GROUP BY ALL HAVING sum(if(__change LIKE '+%', 1, -1)) <> 0"
        assert pairs_in(attached(broker).execute(net).to_arrow_table()) == sorted(pairs)

    chance, last = random.Random(seed), {}
    broker = broker_with([*http(), "strom.memory.bytes=67108864"], seconds=60)
    create(broker, "t", *TEXTS, "strom.lake.history=changelog", partitions=1)
    change(range(110_000), "first")
    until(lambda: status(broker, "t")["files"] < 8, "merges", 300, pause=1)
    for value in ("second", "", "third"):
        change(chance.sample(range(110_000), 3000), value)
    check()
    change(range(100, 110_000), "")
    change(range(50, 150), "last")
    check()
