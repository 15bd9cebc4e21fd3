"""Transactions and compaction after an unclean election has lost markers or records."""

import signal
import subprocess
from pathlib import Path

from confluent_kafka import KafkaException, Producer
from lib.cluster import Node, until
from lib.strom import binary

from .leaders import SETTINGS, await_state, await_words, create, holds, strom, write
from .partitions import state

# The first node is the only voter and coordinator, so the two others can be away together.
ON_FIRST = ["strom.quorum.growth.enable=false", "transaction.state.log.num.partitions=1",
            "transaction.state.log.replication.factor=1", "transaction.state.log.min.isr=1"]


def producer_at(node: Node, name: str) -> Producer:
    producer = Producer({"bootstrap.servers": node.bootstrap, "transactional.id": name, "log_level": 0})
    producer.init_transactions(60)
    return producer


def begin(producer: Producer, topic: str, value: str) -> None:
    producer.begin_transaction()
    producer.produce(topic, value, key=value)
    assert producer.flush(60) == 0


def output(*words: str) -> str:
    return subprocess.run(words, capture_output=True, text=True, timeout=60, check=False).stdout


def elect(node: Node, name: str, asked: Node) -> None:
    def leads() -> bool:
        output(binary(), "topic", "elect", name, "--unclean", "-b", asked.bootstrap)
        return state(node, name)[0] == node.node

    until(leads, "an unclean election", 60)


def fills_a_segment(node: Node, name: str) -> bool:
    """Whether the newest segment has several records, so that the node no longer rolls one for each."""
    return max(Path(node.data, f"{name}-0").glob("*.log")).read_bytes().count(b"filler") > 20


def test_lost_markers(cluster_of) -> None:
    """An unclean leader aborts what is open: readers go on, and no later commit shows these records."""
    cluster = cluster_of(1, settings := [*SETTINGS, *ON_FIRST])
    first = cluster.nodes[0]
    aborting, unfinished = producer_at(first, "aborting"), producer_at(first, "unfinished")
    second, third = cluster.join(settings), cluster.join(settings)
    name = create([second, third])
    await_state(first, name, second.node, [second, third])
    strom("config", "set", "--topic", name, "strom.index=key", "-b", first.bootstrap)

    def committed() -> list[str]:
        return output("kcat", "-C", "-e", "-b", first.bootstrap, "-t", name).split()

    begin(aborting, name, "aborted")
    begin(unfinished, name, "half")
    third.end()
    await_state(first, name, second.node, [second])
    aborting.abort_transaction(60)
    # A successor gets its epoch only when the marker is written.
    successor = producer_at(first, "aborting")
    second.end(signal.SIGKILL)
    await_state(first, name, -1, [])
    third.start()
    elect(third, name, first)
    write(third, name, b"plain")
    until(lambda: committed() == ["plain"], "readers pass the transactions", 20)
    try:
        unfinished.produce(name, "rest")
        unfinished.commit_transaction(60)
        raise AssertionError("a transaction was committed without its first record")
    except KafkaException:
        pass
    begin(successor, name, "last")
    successor.commit_transaction(60)
    until(lambda: committed() == ["plain", "last"], "only the last transaction", 20)
    found = until(lambda: output(binary(), "get", name, "aborted", "half", "last", "-b", first.bootstrap), "a look-up", 30)
    assert set(found.split()) == {"last"}, found
    await_words([third], "aborted a transaction that was open at an unclean election")
    second.start()
    await_state(first, name, third.node, [second, third])


def test_compacted_by_lost_records(cluster_of) -> None:
    """A follower gets back what it has compacted away for a record, or for a commit, that an unclean election has lost."""
    settings = [*SETTINGS, *ON_FIRST, "log.cleaner.backoff.ms=50", "log.initial.task.delay.ms=0", "auto.leader.rebalance.enable=false"]
    cluster = cluster_of(1, settings)
    first = cluster.nodes[0]
    committing, plain = producer_at(first, "committing"), Producer({"bootstrap.servers": first.bootstrap, "log_level": 0})
    second, third = cluster.join(settings), cluster.join(settings)
    replaced, committed = names = create([second, third]), create([second, third])

    def put(name: str, key: str, value: str) -> None:
        plain.produce(name, value, key=key)
        assert plain.flush(60) == 0

    def is_compacted(name: str) -> bool:
        put(name, "other", "filler")
        return not holds(second, f"{name}-0", b"older")

    for name in names:
        await_state(first, name, second.node, [second, third])
        strom("config", "set", "--yes", "--topic", name, "cleanup.policy=compact", "min.cleanable.dirty.ratio=0", "segment.ms=1", "-b", first.bootstrap)
        put(name, "newer", "older")
        put(name, "kept", "kept")
    # The third node gets the transaction's record and a closed segment behind it, but no marker.
    begin(committing, committed, "newer")
    until(lambda: put(committed, "other", "filler") or len(list(Path(second.data, f"{committed}-0").glob("*.log"))) > 3, "segments")
    strom("config", "set", "--topic", committed, "segment.ms=3600000", "-b", first.bootstrap)
    until(lambda: put(committed, "other", "filler") or fills_a_segment(second, committed), "a segment that stays open")
    third.end()
    for name in names:
        await_state(first, name, second.node, [second])
    committing.commit_transaction(60)
    put(replaced, "newer", "newer")
    for name in names:
        until(lambda name=name: is_compacted(name), "compaction")
    second.end()
    third.start()
    for name in names:
        elect(third, name, first)
    second.start()
    for name in names:
        await_state(first, name, third.node, [second, third])
        assert holds(second, f"{name}-0", b"older"), name
