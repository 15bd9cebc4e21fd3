"""Who is in sync, and what producers are told meanwhile."""

import os
import shutil
import signal
from pathlib import Path

from conformance.lib import wire
from conformance.lib.broker import connect
from conformance.lib.cluster import configure, producer_id
from lib.cluster import Cluster, Node, until

from .partitions import SETTINGS, await_state, copied, log_of
from .words import NAMES, UNKNOWN_TOPIC

NOT_LEADER, NOT_ENOUGH_REPLICAS = 6, 19


def records(node: Node, name: str) -> bytes:
    """The batches of a replica; behind them lies room for more."""
    return log_of(node, name).read_bytes().rstrip(b"\0")


def test_new_directory() -> None:
    """A broker that returns with an empty data directory copies its partitions without another restart."""
    with Cluster.configured(3, SETTINGS) as cluster:
        name, (first, _second, last) = next(NAMES), cluster.nodes
        with connect(to=first.bootstrap) as connection:
            copied(connection, [node.node for node in cluster.nodes], name)
            until(lambda: connection.produce(name, [b"a"])["ErrorCode"] == 0, "a write")
        last.end()
        await_state(first, name, first, cluster.others(last.node))
        shutil.rmtree(last.data)
        last.start()
        await_state(first, name, first, cluster.nodes)
        assert records(last, name) == records(first, name)


def test_damaged_follower(three_voters) -> None:
    """A follower with a damaged log keeps no other out of the in-sync set, and copies the log anew."""
    cluster = three_voters(SETTINGS)
    (cut, removed), (first, second, third) = (next(NAMES), next(NAMES)), cluster.nodes
    with connect(to=first.bootstrap) as connection:
        for name in (cut, removed):
            copied(connection, [node.node for node in cluster.nodes], name, {"min.insync.replicas": "2"})
            # With the later writes the followers learn the high watermark.
            for _write in range(3):
                assert connection.produce(name, [b"a" * 100])["ErrorCode"] == 0
    third.end()
    os.truncate(log_of(third, cut), 50)
    shutil.rmtree(Path(third.data, f"{removed}-0"))
    third.start()
    second.restart()
    for name in (cut, removed):
        await_state(first, name, first, cluster.nodes)
        assert records(third, name) == records(first, name)
    assert [path.stat().st_size for path in Path(third.data).glob(f"{cut}-0.*-stray/*.log")] == [50]
    third.restart(signal.SIGKILL)
    for name in (cut, removed):
        await_state(first, name, first, cluster.nodes)
    assert len(list(Path(third.data).glob("*-stray"))) == 1


def test_no_batch_overtakes(three_voters) -> None:
    """No batch of an idempotent producer is stored before one that this broker or the last leader has refused."""
    cluster = three_voters(SETTINGS)
    name, (first, second, _third) = next(NAMES), cluster.nodes
    with connect(to=first.bootstrap) as connection:
        early, misled, moved = (producer_id(connection) for _ in range(3))

        def send(producer: int, sequence: int) -> int:
            batch = wire.batch([b"x"], producer_id=producer, epoch=0, sequence=sequence)
            return connection.produce(name, batch)["ErrorCode"]

        assert send(early, 0) == UNKNOWN_TOPIC
        copied(connection, [second.node, first.node], name)
        assert send(misled, 0) == NOT_LEADER
        second.end()
        await_state(first, name, first, [first])
        producers = (early, misled, moved)
        assert [send(each, 1) for each in producers] == [NOT_ENOUGH_REPLICAS] * 3
        assert [send(each, sequence) for each in producers for sequence in (0, 1)] == [0] * 6


def test_least_in_sync(cluster_of) -> None:
    """min.insync.replicas follows the settings after the first start, until an administrator sets it."""
    cluster = cluster_of(1, SETTINGS)
    name, first = next(NAMES), cluster.nodes[0]
    first.settings.append("min.insync.replicas=2")
    first.restart()
    second = cluster.join(SETTINGS)
    with connect(to=first.bootstrap) as connection:
        copied(connection, [first.node, second.node], name)
        second.end()
        await_state(first, name, first, [first])
        assert connection.produce(name, [b"a"])["ErrorCode"] == NOT_ENOUGH_REPLICAS
        configure(connection, "min.insync.replicas", "1")
        assert connection.produce(name, [b"a"])["ErrorCode"] == 0
    assert first.says("strom config set --broker all min.insync.replicas=2")
