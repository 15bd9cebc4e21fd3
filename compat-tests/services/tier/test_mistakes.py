"""Brokers with a wrong object store or none, and leaders that lack what the store has: no tiered record is lost."""

import signal
import time

import pytest
from confluent_kafka import Consumer, Producer, TopicPartition
from confluent_kafka.admin import AdminClient
from lib.cluster import Node, until
from lib.strom import NotReady

from .records import SETTINGS, read, status, strom, write

COUNT = 1000


def create(cluster, brokers, local_bytes=1):
    strom(cluster, "topic", "create", "t", "--partitions", "2", "--config", "remote.storage.enable=true",
          "--config", "segment.bytes=1048576", "--config", f"local.retention.bytes={local_bytes}")
    strom(cluster, "topic", "reassign", "t", "--to", ",".join(map(str, brokers)), "--wait")
    elect(cluster, brokers[0])


def elect(cluster, leader, *flags):
    admin = AdminClient({"bootstrap.servers": cluster.nodes[0].bootstrap, "log_level": 0})

    def leads():
        strom(cluster.nodes[0], "topic", "elect", "t", *flags)
        return all(each.leader == leader for each in admin.list_topics("t", 5).topics["t"].partitions.values())

    until(leads, f"the leader {leader}", 60, pause=0.2)


def fill(cluster):
    written = write(cluster.nodes[0], COUNT)
    until(lambda: all(row["localStartOffset"] >= 390 for row in status(cluster.nodes[0])), "records leave the disk", 60, pause=0.2)
    return written


def test_no_store(server, cluster_of):
    """A new broker without strom.tier is refused. A leader without it says so, and has its followers delete nothing."""
    cluster = cluster_of(2, [*server.settings(), *SETTINGS])
    create(cluster, [2, 1])
    written, second = fill(cluster), cluster.nodes[1]
    new = Node(SETTINGS, ["--join", cluster.nodes[0].bootstrap])
    cluster.nodes.append(new)
    try:
        new.start()
    except NotReady as refusal:
        assert "records in an object store" in str(refusal) and "Set strom.tier" in str(refusal), refusal
    else:
        raise AssertionError("a broker without the store has joined")
    second.settings = SETTINGS
    second.restart()
    assert second.says("set strom.tier")
    elect(cluster, 2)
    assert [row["startOffset"] for row in until(lambda: status(cluster), "the offsets")] == [0, 0]
    second.end()
    assert read(cluster.nodes[0], COUNT) == written


def test_other_store(server, cluster_of):
    """A follower keeps what the leader has written to another store."""
    cluster = cluster_of(1, [*server.settings(), *SETTINGS])
    first = cluster.nodes[0]
    second = cluster.join([*SETTINGS, f"strom.tier=file://{first.home}/other"])
    create(cluster, [2, 1])
    written = fill(cluster)
    assert first.says("cannot read from the object store", 30)
    time.sleep(1)
    second.end()
    assert read(first, COUNT) == written


def test_leader_behind_the_store(server, cluster_of):
    """TI4: a leader of an unclean election goes on behind the records in the store."""
    cluster = cluster_of(3, [*server.settings(), *SETTINGS, "strom.quorum.growth.enable=false"])
    first, second, third = cluster.nodes
    create(cluster, [2, 3])
    third.end()
    fill(cluster)
    second.end(signal.SIGKILL)
    third.start()
    elect(cluster, 3, "--unclean")
    rows = until(lambda: status(first), "the offsets")
    assert all(row["startOffset"] == 0 and row["endOffset"] == row["pendingOffset"] >= 390 for row in rows), rows
    write(first, 2)
    read(first, sum(row["endOffset"] for row in rows) + 2)


def committed_values(node):
    """The first bytes of the committed values of partition 0, up to `last`."""
    consumer = Consumer({"bootstrap.servers": node.bootstrap, "group.id": "g", "enable.auto.commit": False,
                         "isolation.level": "read_committed", "log_level": 0})
    consumer.assign([TopicPartition("t", 0, 0)])
    values = []

    def has_all():
        values.extend(each.value()[:4] for each in consumer.consume(10, 0.2) if not each.error())
        return b"last" in values

    until(has_all, "the last record", 60)
    consumer.close()
    return values


@pytest.mark.parametrize("successor", ["p", "another"], ids=["same_producer", "silent_producer"])
def test_lost_marker(server, successor, cluster_of):
    """An aborted record in the store stays hidden on all replicas when an unclean election loses its marker.

    Its transaction holds up no reader of the former leader, even if its producer never writes again.
    """
    own = ["strom.quorum.growth.enable=false", "offsets.topic.num.partitions=1", "transaction.state.log.num.partitions=1",
           "transaction.state.log.replication.factor=1", "transaction.state.log.min.isr=1"]
    cluster = cluster_of(1, settings := [*server.settings(), *SETTINGS, *own])
    first = cluster.nodes[0]
    producer = Producer({"bootstrap.servers": first.bootstrap, "transactional.id": "p", "log_level": 0})
    producer.init_transactions(60)
    second, third = cluster.join(settings), cluster.join(settings)
    create(cluster, [2, 3], local_bytes=1 << 30)
    third.end()
    producer.begin_transaction()
    for _ in range(2):
        producer.produce("t", b"gone" * 150_000, partition=0)
        assert producer.flush(60) == 0
    producer.abort_transaction(60)
    until(lambda: status(first)[0]["pendingOffset"] == 1, "the upload", 60, pause=0.2)
    second.end(signal.SIGKILL)
    third.start()
    elect(cluster, 3, "--unclean")
    producer = Producer({"bootstrap.servers": first.bootstrap, "transactional.id": successor, "log_level": 0})
    producer.init_transactions(60)
    producer.begin_transaction()
    producer.produce("t", b"last", partition=0)
    producer.commit_transaction(60)
    assert committed_values(first) == [b"last"]
    second.start()
    elect(cluster, 2)
    assert (values := committed_values(first)) == [b"last"], values
