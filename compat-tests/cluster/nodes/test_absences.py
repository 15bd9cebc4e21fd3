"""A broker that is away for a while: what it has missed, and what the others and its probe say meanwhile."""

import itertools
import shutil
import urllib.error
import urllib.request
from pathlib import Path

from conformance.lib import wire
from conformance.lib.broker import Connection, connect
from conformance.lib.cluster import configure
from conformance.lib.logs import batches_of, values
from lib.cluster import Node, until

from .partitions import SETTINGS, copied, put, state
from .replicas import strom
from .words import NAMES

COMPACTED = {"cleanup.policy": "compact", "delete.retention.ms": "1", "segment.ms": "1", "min.cleanable.dirty.ratio": "0"}


def keys(connection: Connection, topic: str) -> set[bytes]:
    return {record.key for batch in batches_of(connection, topic) if not batch.control for record in batch.records}


def test_missed_compaction(three_voters) -> None:
    """A broker that has missed a tombstone copies its log anew, also from a leader that has restarted since."""
    cluster = three_voters([*SETTINGS, "log.cleaner.backoff.ms=50"])
    name, (first, second, third) = next(NAMES), cluster.nodes
    ids, numbers = [first.node, second.node, third.node], itertools.count()
    with connect(to=first.bootstrap) as connection:
        copied(connection, ids, name, COMPACTED)
        put(connection, name, b"deleted", b"value")
        put(connection, name, b"kept", b"value")
        third.end()
        put(connection, name, b"deleted", None)

        def is_purged() -> bool:
            put(connection, name, b"filler", b"%d" % next(numbers))
            with connect(to=second.bootstrap) as follower:
                fetched = follower.fetch(name, 0, max_wait_ms=0)["batches"]
            copy = {record.key for batch in fetched for record in batch.records}
            return b"deleted" not in keys(connection, name) | copy

        until(is_purged, "the tombstone is purged", 60)
    first.restart()
    third.start()
    until(lambda: state(second, name)[1] == sorted(ids), "all in sync", 60)
    strom(first, "topic", "reassign", f"{name}:0", "--to", f"{third.node},{first.node},{second.node}")
    until(lambda: strom(first, "topic", "elect", name) and state(third, name)[0] == third.node, "it leads")
    with connect(to=third.bootstrap) as connection:
        assert until(lambda: keys(connection, name), "its records") == {b"kept", b"filler"}
    assert list(Path(third.data).glob(f"{name}-0.cut-*/*.log")), "the old log is not kept"


def test_late_tombstone(three_voters) -> None:
    """A broker copies a tombstone whose time is over at the leader. It does not remove it together with the value."""
    quick = ["log.cleaner.backoff.ms=50", "replica.high.watermark.checkpoint.interval.ms=100"]
    cluster = three_voters([*SETTINGS, *quick])
    name, (first, _second, third) = next(NAMES), cluster.nodes

    def fetched(node: Node, offset: int) -> list[tuple[bytes, bytes | None]]:
        with connect(to=node.bootstrap) as reader:
            part = reader.fetch(name, offset, max_wait_ms=0)
        assert part["ErrorCode"] == 0 and part["batches"], part
        return [(record.key, record.value) for batch in part["batches"] if not batch.control for record in batch.records]

    with connect(to=first.bootstrap) as connection:

        def put_in_new_segment(key: bytes, value: bytes | None, timestamp: int) -> None:
            assert connection.produce(name, wire.batch([value], keys=[key], timestamp=timestamp))["ErrorCode"] == 0

        copied(connection, [first.node, third.node], name, COMPACTED)
        put_in_new_segment(b"deleted", b"value", 1000)
        until(lambda: fetched(third, 0) == [(b"deleted", b"value")], "a reader gets the value from the follower")
        third.end()
        put_in_new_segment(b"deleted", None, 2000)
        # No segment closes after this, so each log compacts the tombstone only once.
        put_in_new_segment(b"filler", b"value", 3000)
    until(lambda: fetched(first, 0) == [(b"deleted", None)], "the leader has removed the value")
    third.start()
    until(lambda: (b"deleted", b"value") not in fetched(third, 0), "the follower has removed the value")
    following = fetched(third, 1)
    assert (b"deleted", None) in following, f"the reader misses the tombstone, and gets {following}"


def lead(node: Node, name: str, replicas: list[int]) -> None:
    """Gives a partition these replicas, of which the first, `node`, leads."""
    strom(node, "topic", "reassign", f"{name}:0", "--to", ",".join(map(str, replicas)))
    until(lambda: strom(node, "topic", "elect", name) and state(node, name)[0] == node.node, f"node {node.node} leads")


def test_compacted_epoch(three_voters) -> None:
    """A broker returns to a leader that has copied a log in which compaction has emptied the broker's last epoch."""
    cluster = three_voters([*SETTINGS, "log.cleaner.backoff.ms=50"])
    name, (first, second, third) = next(NAMES), cluster.nodes
    with connect(to=first.bootstrap) as connection:
        copied(connection, [1, 3], name, COMPACTED)
        put(connection, name, b"older", b"value")
    lead(third, name, [3, 1])
    with connect(to=third.bootstrap) as connection:
        put(connection, name, b"key", b"old")
    third.end()
    until(lambda: state(first, name) == (1, [1]), "the first node leads")
    with connect(to=first.bootstrap) as connection:

        def is_compacted() -> bool:
            put(connection, name, b"key", b"new")
            return b"old" not in values(batches_of(connection, name))

        until(is_compacted, "the old value is gone", 60)
    lead(second, name, [2, 1, 3])
    third.start()
    until(lambda: state(second, name) == (2, [1, 2, 3]), "all in sync")


def test_large_batch(three_voters) -> None:
    """A broker copies a batch that is larger than segment.bytes has become while it was away."""
    cluster = three_voters(SETTINGS)
    name, (first, _second, third) = next(NAMES), cluster.nodes
    with connect(to=first.bootstrap) as connection:
        copied(connection, [1, 3], name, {"max.message.bytes": "2000000"})
        third.end()
        assert connection.produce(name, [b"x" * 1_500_000])["ErrorCode"] == 0
    strom(first, "config", "set", "--topic", name, "segment.bytes=1048576")
    third.start()
    until(lambda: state(first, name) == (1, [1, 3]), "both in sync")


def probe(node: Node, path: str) -> int:
    try:
        with urllib.request.urlopen(f"http://{node.admin}{path}", timeout=30) as page:
            return page.status
    except urllib.error.HTTPError as error:
        return error.code


def test_lost_vote(three_voters) -> None:
    """The probe of a voter with a new disk fails until its vote is replaced."""
    cluster = three_voters(SETTINGS)
    first, _second, third = cluster.nodes
    third.end()
    shutil.rmtree(third.data)
    third.arguments += ["--override", "node.id=3"]
    third.start()
    until(lambda: probe(third, "/readyz") == 200, "it is ready")
    assert probe(third, "/insyncz") == probe(third, "/caughtupz") == 503
    strom(first, "cluster", "remove-voter", "3")
    strom(first, "cluster", "add-voter", "3")
    until(lambda: probe(third, "/insyncz") == 200, "its probe succeeds")


def test_catching_up(three_voters) -> None:
    """While a broker catches up, its probe fails, and no restart of another one is called safe."""
    cluster = three_voters(SETTINGS)
    name, (first, second, third) = next(NAMES), cluster.nodes
    throttled = {"min.insync.replicas": "2", "leader.replication.throttled.replicas": "*"}

    def safe() -> list[bool]:
        return [node["safeToRestart"] for node in strom(first, "cluster", "status")["nodes"]]

    with connect(to=first.bootstrap) as connection:
        copied(connection, [first.node, second.node, third.node], name, throttled)
        until(lambda: safe() == [True] * 3, "all can restart")
        configure(connection, "leader.replication.throttled.rate", 1000, resource=str(first.node))
        third.end()
        for batch in [wire.batch([bytes(900_000)])] * 8:
            assert connection.produce(name, batch)["ErrorCode"] == 0
        third.start()
        until(lambda: probe(third, "/readyz") == 200, "it is ready")
        assert probe(third, "/insyncz") == probe(third, "/caughtupz") == 503
        until(lambda: safe() == [False, False, True], "the two in sync are needed")
        until(lambda: f"reassign {name} --cancel" in str(strom(first, "cluster", "status")), "the status names the throttle")
        configure(connection, "leader.replication.throttled.rate", None, resource=str(first.node))
    until(lambda: probe(third, "/insyncz") == probe(third, "/caughtupz") == 200, "it is in sync", 60)
    until(lambda: safe() == [True] * 3, "all can restart again")
