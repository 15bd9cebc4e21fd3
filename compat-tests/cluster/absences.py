"""A broker that is away for a while: what it has missed, and what the others and its probe say meanwhile."""

import itertools
import urllib.error
import urllib.request
from pathlib import Path

from conformance.lib import wire
from conformance.lib.broker import Connection, connect
from conformance.lib.cluster import configure
from conformance.lib.logs import batches_of
from copies import SETTINGS, copied, state
from lib.cluster import Cluster, Node, until
from placement import strom
from words import NAMES, await_voters

COMPACTED = {"cleanup.policy": "compact", "delete.retention.ms": "1", "segment.ms": "1", "min.cleanable.dirty.ratio": "0"}


def put(connection: Connection, topic: str, key: bytes, value: bytes | None) -> None:
    assert connection.produce(topic, wire.batch([value], keys=[key]))["ErrorCode"] == 0


def keys(connection: Connection, topic: str) -> set[bytes]:
    return {record.key for batch in batches_of(connection, topic) for record in batch.records}


def missed_compaction(_: int) -> None:
    """A broker that has missed a tombstone copies its log anew, also from a leader that has restarted since."""
    with Cluster.joined(3, [*SETTINGS, "log.cleaner.backoff.ms=50"]) as cluster:
        await_voters(cluster)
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


def probe(node: Node, path: str) -> int:
    try:
        with urllib.request.urlopen(f"http://{node.admin}{path}", timeout=5) as page:
            return page.status
    except urllib.error.HTTPError as error:
        return error.code


def catching_up(_: int) -> None:
    """While a broker catches up, its probe fails, and no restart of another one is called safe."""
    with Cluster.joined(3, SETTINGS) as cluster:
        await_voters(cluster)
        name, (first, second, third) = next(NAMES), cluster.nodes
        throttled = {"min.insync.replicas": "2", "leader.replication.throttled.replicas": "*"}

        def safe() -> list[bool]:
            return [node["safeToRestart"] for node in strom(first, "cluster", "status")["nodes"]]

        with connect(to=first.bootstrap) as connection:
            copied(connection, [first.node, second.node, third.node], name, throttled)
            until(lambda: safe() == [True] * 3, "all can restart")
            configure(connection, "leader.replication.throttled.rate", 1000, resource=str(first.node))
            third.end()
            for _ in range(8):
                assert connection.produce(name, [bytes(900_000)])["ErrorCode"] == 0
            third.start()
            until(lambda: probe(third, "/readyz") == 200, "it is ready")
            assert probe(third, "/insyncz") == 503
            until(lambda: safe() == [False, False, True], "the two in sync are needed")
            configure(connection, "leader.replication.throttled.rate", None, resource=str(first.node))
        until(lambda: probe(third, "/insyncz") == 200, "it is in sync", 60)
        until(lambda: safe() == [True] * 3, "all can restart again")
