"""Leaders that change while a topic goes to the object store."""

import itertools
import tempfile
from pathlib import Path

from conformance.lib.broker import connect
from conformance.lib.logs import alter_topic, batches_of
from lib.cluster import Cluster, Node, until

from .partitions import SETTINGS, copied, put, state
from .replicas import strom
from .words import await_voters

QUICK = ["remote.log.manager.task.interval.ms=100", "log.retention.check.interval.ms=100", "log.cleaner.backoff.ms=50"]
COMPACTED = {"cleanup.policy": "compact", "delete.retention.ms": "1", "min.cleanable.dirty.ratio": "0"}


def table(node: Node) -> dict[bytes, bytes]:
    with connect(to=node.bootstrap) as connection:
        last = {record.key: record.value for batch in batches_of(connection, "t") if not batch.control for record in batch.records}
    return {key: value for key, value in last.items() if value is not None}


def test_compacted_differently() -> None:
    """TI9: a deleted key stays deleted if one leader uploads its value, and the next has purged its tombstone."""
    with tempfile.TemporaryDirectory() as store:
        shared = [*SETTINGS, *QUICK, f"strom.tier=file://{store}"]
        with Cluster.joined(1, [*shared, "log.cleaner.enable=false", "log.segment.bytes=1048576"]) as cluster:
            first, second = cluster.nodes[0], cluster.join([*shared, "log.roll.ms=1"])
            cluster.join(shared)
            await_voters(cluster)
            numbers = itertools.count()
            with connect(to=first.bootstrap) as connection:
                copied(connection, [first.node, second.node], "t", COMPACTED)
                put(connection, "t", b"deleted", b"value")
                put(connection, "t", b"kept", b"value")
                # The first broker closes a segment with the value, and keeps the tombstone in its active one.
                for _ in range(2):
                    put(connection, "t", b"large", bytes(600_000))
                put(connection, "t", b"deleted", None)

                def is_purged() -> bool:
                    put(connection, "t", b"filler", b"%d" % next(numbers))
                    return any(Path(second.data, "t-0").glob("strom.purged.*"))

                until(is_purged, "the follower purges the tombstone", 60, 0.05)
                alter_topic(connection, "t", {"remote.storage.enable": "true"})

            def stored_end(node: Node) -> int:
                return strom(node, "tier", "status")[0]["pendingOffset"]

            until(lambda: stored_end(first) == 3, "the first segment is uploaded")
            first.end()
            until(lambda: state(second, "t")[0] == second.node, "the second broker leads")

            def has_deleted_own_copies() -> bool:
                with connect(to=second.bootstrap) as connection:
                    put(connection, "t", b"filler", b"%d" % next(numbers))
                return min(int(path.stem) for path in Path(second.data, "t-0").glob("*.log")) > 4

            until(has_deleted_own_copies, "the object store takes over", 60, 0.05)
            assert (keys := set(table(second))) == {b"kept", b"large", b"filler"}, keys
