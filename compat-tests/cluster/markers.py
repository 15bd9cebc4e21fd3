"""Transactions whose markers an unclean election has lost."""

import signal
import subprocess

from confluent_kafka import KafkaException, Producer
from copies import state
from elections import SETTINGS, await_state, await_words, create, strom, write
from lib.cluster import Cluster, Node, until
from lib.strom import binary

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


def lost_markers(_: int) -> None:
    """An unclean leader aborts what is open: readers go on, and no later commit shows these records."""
    with Cluster.joined(1, settings := [*SETTINGS, *ON_FIRST]) as cluster:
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

        def leads() -> bool:
            output(binary(), "topic", "elect", name, "--unclean", "-b", first.bootstrap)
            return state(third, name)[0] == third.node

        until(leads, "an unclean election", 60)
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
