"""A dozen producers of librdkafka commit and abort, while brokers are killed and partitions move (TX1).

A read_committed consumer must get each record of the committed transactions once and in order, and no other.
TRANSACTIONS=500 ends the test after fewer transactions.
"""

import collections
import os
import random
import signal
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import Future, ThreadPoolExecutor

import pytest
from confluent_kafka.admin import AdminClient
from lib.clients import Place, Reader, stable_ends
from lib.cluster import Cluster, until
from lib.commands import run, strom

from .writers import REPEAT_SECONDS, Outcome, Writer

pytestmark = [pytest.mark.long, pytest.mark.timeout(3 * 3600)]

TOPIC: str = "whole"
PARTITIONS: int = 6
PRODUCERS: int = 12
PLACES: list[Place] = [(TOPIC, partition) for partition in range(PARTITIONS)]
SETTINGS: list[str] = [
    "strom.loops=1", "broker.session.timeout.ms=3000", "broker.heartbeat.interval.ms=500",
    "transaction.state.log.num.partitions=6", "offsets.topic.num.partitions=1"]
#: So many transactions end between two faults, so that the producers are at work when one comes.
CALM_TRANSACTIONS: int = 60


def kill_one(cluster: Cluster, chance: random.Random) -> None:
    node = chance.choice(cluster.nodes)
    node.end(signal.SIGKILL)
    time.sleep(chance.choice([0, 0.5, 4]))
    node.start()


def kill_all(cluster: Cluster, chance: random.Random) -> None:
    for node in cluster.nodes:
        node.end_only(signal.SIGKILL)
    for node in cluster.nodes:
        node.end(signal.SIGKILL)
    time.sleep(chance.choice([0, 1]))
    cluster.start()


def reassign(cluster: Cluster, chance: random.Random) -> None:
    """A partition has two replicas, so that it can leave the broker of a coordinator."""
    partitions: str = ",".join(map(str, chance.sample(range(PARTITIONS), chance.randint(1, PARTITIONS))))
    brokers: str = ",".join(map(str, chance.sample([1, 2, 3], 2)))
    strom(cluster, "topic", "reassign", f"{TOPIC}:{partitions}", "--to", brokers, "--wait", seconds=REPEAT_SECONDS)
    # The election may fail, which only leaves another leader.
    run(cluster, "topic", "elect")


def faults(chance: random.Random) -> Iterator[Callable[[Cluster, random.Random], None]]:
    """Each kind comes soon, so that a short run has them all."""
    while True:
        yield from chance.sample([kill_one, kill_all, reassign, reassign], 4)


def await_transactions(writers: Sequence[Writer], work: Sequence[Future[None]], count: int) -> int:
    """Waits until so many more have ended, and returns the number of all. It raises the error of a producer."""

    def ended() -> int:
        for future in work:
            if future.done():
                future.result()
        return sum(len(writer.ended) for writer in writers)

    goal: int = ended() + count
    until(lambda: ended() >= goal, "transactions end", REPEAT_SECONDS, pause=0.05, ignored=())
    return ended()


def read_committed(cluster: Cluster) -> dict[Place, list[bytes]]:
    admin: AdminClient = AdminClient({"bootstrap.servers": cluster.bootstrap, "log_level": 0})
    ends: dict[Place, int] = until(lambda: stable_ends(admin, PLACES), "no transaction is open", REPEAT_SECONDS, pause=0.3)
    reader: Reader = Reader(cluster.bootstrap, PLACES)
    try:
        assert reader.read_to(ends, REPEAT_SECONDS), f"the reader hangs; the ends are {ends}"
    finally:
        reader.close()
    return {place: [value for _, value in records] for place, records in reader.records.items()}


def anomalies(writer: Writer, logs: dict[Place, list[bytes]]) -> Iterator[str]:
    prefix: bytes = f"{writer.name} ".encode()
    found: list[tuple[int, bytes]] = [
        (partition, value) for (_, partition), values in logs.items() for value in values if value.startswith(prefix)]
    seen: set[tuple[int, bytes]] = set(found)
    expected: list[tuple[int, bytes]] = []
    for transaction in writer.ended:
        shown = [record for record in transaction.records if record in seen]
        allowed = {Outcome.COMMITTED: [transaction.records], Outcome.ABORTED: [[]], Outcome.UNKNOWN: [transaction.records, []]}
        if shown not in allowed[transaction.outcome]:
            yield f"{transaction.records} is {transaction.outcome.value}, and the consumer gets {shown}"
        expected += shown
    if found != sorted(expected, key=lambda record: record[0]):
        yield f"records of {writer.name} are repeated or out of order"


def test_transactions_are_whole(seed: int) -> None:
    count: int = int(os.environ.get("TRANSACTIONS", "50000"))
    chance: random.Random = random.Random(seed)
    over: threading.Event = threading.Event()
    tally: collections.Counter[str] = collections.Counter()
    with Cluster.configured(3, SETTINGS) as cluster, ThreadPoolExecutor(PRODUCERS) as pool:
        strom(cluster, "topic", "create", TOPIC, "--partitions", str(PARTITIONS), "--replicas", "2")
        writers = [Writer(cluster.bootstrap, TOPIC, PARTITIONS, f"writer-{number}", seed) for number in range(PRODUCERS)]
        work: list[Future[None]] = [pool.submit(writer.run, over) for writer in writers]
        try:
            for fault in faults(chance):
                if (ended := await_transactions(writers, work, CALM_TRANSACTIONS)) >= count:
                    break
                print(f"{time.strftime('%X')} {fault.__name__} after {ended} transactions", flush=True)
                fault(cluster, chance)
                tally[fault.__name__] += 1
                until(lambda: run(cluster, "cluster", "status", "--check").returncode == 0, "the cluster is sound",
                      REPEAT_SECONDS, pause=0.5)
        finally:
            over.set()
        for future in work:
            future.result()
        logs: dict[Place, list[bytes]] = read_committed(cluster)
    for writer in writers:
        tally.update(transaction.outcome.value for transaction in writer.ended)
        tally.update(writer.errors)
    print(f"seed {seed}: {dict(tally)}")
    wrong: list[str] = [anomaly for writer in writers for anomaly in anomalies(writer, logs)]
    assert not wrong, f"{len(wrong)} anomalies with the seed {seed}:\n" + "\n".join(wrong[:20])
    assert tally[Outcome.COMMITTED.value] > count / 4, "too few transactions are committed"
