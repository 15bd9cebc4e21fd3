"""Partitions with copies on all brokers: damage, an empty disk, and a leader that stood still."""

import os
import shutil
import signal
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from conformance.lib import wire
from conformance.lib.broker import connect
from conformance.lib.cluster import configure
from conformance.lib.logs import values
from lib.cluster import until
from lib.timing import at_most

from .partitions import SETTINGS, copied, log_of, metrics, state
from .words import NAMES

OUT_OF_RANGE, MOVED, STORAGE_ERROR = 1, 6, 56


def test_damaged_batch_is_mended(three_voters) -> None:
    """A damaged batch is replaced by the copy of another broker within a minute, also if one other copy is damaged."""
    cluster = three_voters(SETTINGS)
    name, ids = next(NAMES), [node.node for node in cluster.nodes]
    with connect(to=cluster.nodes[0].bootstrap) as connection:
        copied(connection, ids, name)
        for value in (b"one", b"two", b"three"):
            assert connection.produce(name, [value])["ErrorCode"] == 0
        path, begun = log_of(cluster.nodes[0], name), time.monotonic()
        sound = path.read_bytes()
        length = int.from_bytes(sound[8:12], "big") + 12
        for node in cluster.nodes[:2]:
            with log_of(node, name).open("r+b") as log:
                # The magic of the second batch: no reader gets over it.
                log.seek(length + 16)
                log.write(b"\xff")
        until(lambda: connection.fetch(name, 1)["ErrorCode"] == 0 and connection.fetch(name, 1)["Records"], "a fetch", 60)
        assert path.read_bytes()[: 2 * length] == sound[: 2 * length]
    until(lambda: "strom_batches_mended_total 1" in metrics(cluster.nodes[0]), "the metric")
    print(f"  after {time.monotonic() - begun:.1f} s")


def test_emptied_broker_is_refilled(three_voters) -> None:
    """A broker whose disk was emptied gets all its partitions again, and counts as in sync only then."""
    cluster = three_voters(SETTINGS)
    name, ids = next(NAMES), [node.node for node in cluster.nodes]
    last = cluster.nodes[2]
    with connect(to=cluster.nodes[0].bootstrap) as connection:
        copied(connection, ids, name)
        for number in range(50):
            assert connection.produce(name, [b"%d" % number])["ErrorCode"] == 0
        sound = log_of(cluster.nodes[0], name).read_bytes()
        last.end(signal.SIGKILL)
        shutil.rmtree(Path(last.data, f"{name}-0"))
        last.start()
        until(lambda: state(cluster.nodes[0], name) == (ids[0], sorted(ids)), "all in sync")
        # Behind the batches lies room for more.
        assert log_of(last, name).read_bytes().rstrip(b"\0") == sound.rstrip(b"\0")


def test_failed_leader_resigns(three_voters) -> None:
    """Another broker leads when the log of a leader fails, and has all acknowledged records."""
    cluster = three_voters(SETTINGS)
    name, (first, second, third) = next(NAMES), cluster.nodes
    with connect(to=first.bootstrap) as connection:
        copied(connection, [first.node, second.node, third.node], name, {"segment.bytes": "1048576"})
        assert connection.produce(name, [b"a" * 600_000])["ErrorCode"] == 0
        # The next batch needs a new segment, which finds no directory.
        shutil.rmtree(Path(first.data, f"{name}-0"))
        assert connection.produce(name, [b"b" * 600_000])["ErrorCode"] == STORAGE_ERROR
    begun = time.monotonic()
    until(lambda: state(second, name) == (second.node, [second.node, third.node]), "another leader", at_most(5, 20))
    print(f"  after {time.monotonic() - begun:.1f} s")
    with connect(to=second.bootstrap) as connection:
        answer = connection.produce(name, [b"c"])
        assert (answer["ErrorCode"], answer["BaseOffset"]) == (0, 1), answer


def test_deleted_records_stay_deleted(three_voters) -> None:
    """Deleted records stay deleted under the next leader. Metrics tell of the follower that it has lost."""
    cluster = three_voters(SETTINGS)
    name, (first, second, third) = next(NAMES), cluster.nodes
    with connect(to=third.bootstrap) as connection:
        copied(connection, [third.node, second.node, first.node], name)
        assert connection.produce(name, [b"a", b"b", b"c"])["ErrorCode"] == 0
        wish = {"Topics": [{"Name": name, "Partitions": [{"PartitionIndex": 0, "Offset": 2}]}], "TimeoutMs": 20000}
        assert connection.call("DeleteRecords", 1, wish, timeout=25)["Topics"][0]["Partitions"][0]["LowWatermark"] == 2
    third.end(signal.SIGKILL)
    until(lambda: state(second, name) == (second.node, [first.node, second.node]), "another leader")
    with connect(to=second.bootstrap) as connection:
        assert connection.fetch(name, 1)["ErrorCode"] == OUT_OF_RANGE
    third.start()
    lines = {"strom_isr_shrinks_total 1", "strom_isr_expansions_total 1", 'strom_follower_lag_records{follower="3"} 0'}
    until(lambda: lines <= metrics(second), "the metrics")


def test_woken_leader(three_voters) -> None:
    """A leader that stood still acknowledges nothing when it wakes up: others lead by then."""
    cluster = three_voters(SETTINGS)
    name, ids = next(NAMES), [node.node for node in cluster.nodes]
    old = cluster.nodes[1]
    with connect(to=old.bootstrap, timeout=30) as connection:
        copied(connection, [old.node, *(number for number in ids if number != old.node)], name)
        assert connection.produce(name, [b"before"])["ErrorCode"] == 0
        os.kill(old.pid, signal.SIGSTOP)
        until(lambda: state(cluster.nodes[0], name)[0] not in (-1, old.node), "another leader")
        with ThreadPoolExecutor() as pool:
            # The request waits in the socket until the old leader runs again.
            late = pool.submit(connection.produce, name, [b"late"], acks=1)
            time.sleep(0.3)
            os.kill(old.pid, signal.SIGCONT)
            assert late.result()["ErrorCode"] == MOVED, late.result()
    until(lambda: state(cluster.nodes[0], name)[1] == sorted(ids), "all in sync")
    with connect(to=cluster.node(state(cluster.nodes[0], name)[0]).bootstrap) as connection:
        assert values(connection.fetch(name)["batches"]) == [b"before"]


def test_throttled_copy(three_voters) -> None:
    """A new copy is made at the rate that an operator allows, by the leader or by the follower."""
    cluster = three_voters(SETTINGS)
    first, second = (node.node for node in cluster.nodes[:2])
    for side in ("leader", "follower"):
        name = next(NAMES)
        with connect(to=cluster.nodes[0].bootstrap, timeout=30) as connection:
            copied(connection, [first], name)
            for batch in [wire.batch([bytes(1_000_000)])] * 6:
                assert connection.produce(name, batch)["ErrorCode"] == 0
            configure(connection, f"{side}.replication.throttled.replicas", "*", 2, name)
            configure(connection, f"{side}.replication.throttled.rate", "2000000")
            begun = time.monotonic()
            wish = {"Name": name, "Partitions": [{"PartitionIndex": 0, "Replicas": [first, second]}]}
            answer = connection.call("AlterPartitionReassignments", 0, {"TimeoutMs": 10000, "Topics": [wish]})
            assert answer["ErrorCode"] == 0, answer
            until(lambda name=name: state(cluster.nodes[0], name)[1] == sorted([first, second]), "both in sync")
            seconds = time.monotonic() - begun
            configure(connection, f"{side}.replication.throttled.rate", None)
        print(f"  6 MB at 2 MB/s by the {side}: {seconds:.1f} s")
        assert 1.5 < seconds < at_most(15)
