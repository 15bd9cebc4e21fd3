"""How long producers wait when a broker ends, and what clients notice of a rolling restart.

Run it as `python -m cluster.faults.measure ROUNDS`. With STROM_BEFORE the restart leads from that build to this one.
"""

import contextlib
import itertools
import os
import signal
import sys
import threading
import time
from statistics import median

from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, NewTopic
from conformance.lib.broker import connect
from lib.cluster import Cluster, Node, until
from lib.faults.rounds import Round

from cluster.nodes.words import LOST, await_voters

TOPIC = "gap"
PAUSE = 0.002


class Pulse(threading.Thread):
    """A producer that sends a record every 2 ms; remembers when each was acknowledged."""

    def __init__(self, bootstrap: str):
        super().__init__(daemon=True)
        self.bootstrap = bootstrap
        self.times: list[float] = []
        self.errors: list[str] = []
        self.over = threading.Event()

    def gap(self, since: float) -> float:
        """The longest time without an acknowledgment."""
        times = [each for each in self.times if each > since]
        return max(after - before for before, after in zip(times, times[1:]))


class Prompt(Pulse):
    """a client that asks for the leader at once"""

    def run(self) -> None:
        for address in itertools.cycle(self.bootstrap.split(",")):
            if self.over.is_set():
                return
            with contextlib.suppress(*LOST, KeyError):
                self.send(self.leader(address))

    def leader(self, address: str) -> str:
        with connect(to=address) as connection:
            found = connection.call("Metadata", 5, {"Topics": [{"Name": TOPIC}]})
        brokers = {each["NodeId"]: f"{each['Host']}:{each['Port']}" for each in found["Brokers"]}
        return brokers[found["Topics"][0]["Partitions"][0]["LeaderId"]]

    def send(self, leader: str) -> None:
        with connect(to=leader) as connection:
            while not self.over.is_set() and connection.produce(TOPIC, [b"x" * 100])["ErrorCode"] == 0:
                self.times.append(time.monotonic())
                time.sleep(PAUSE)


class Librdkafka(Pulse):
    """librdkafka with its default settings"""

    # It waits 100 ms before it sends a record again, even if the error has named the new leader. When its only connection
    # ends, it asks for the leader only with its next look at all topics, once a second.
    def run(self) -> None:
        producer = Producer({"bootstrap.servers": self.bootstrap, "log_level": 0})
        while not self.over.is_set():
            producer.produce(TOPIC, b"x" * 100, partition=0, on_delivery=self.note)
            producer.poll(PAUSE)
        producer.flush(30)

    def note(self, error: object, _: object) -> None:
        if error is None:
            self.times.append(time.monotonic())
        else:
            self.errors.append(str(error))


def measure(rounds: int, before: str | None) -> None:
    """Prints the gaps, and fails if a client sees an error. `before` is the program of an earlier build."""
    with Cluster.joined(3, ["strom.loops=1"]) as cluster:
        await_voters(cluster)
        admin = AdminClient({"bootstrap.servers": cluster.bootstrap, "log_level": 0})
        admin.create_topics([NewTopic(TOPIC, 1, 3, config={"min.insync.replicas": "2"})])[TOPIC].result(30)
        for how in (signal.SIGKILL, signal.SIGTERM):
            for kind, count in (Prompt, rounds), (Librdkafka, max(2, rounds // 10)):
                gaps = [gap(cluster, admin, kind(cluster.bootstrap), how) for _ in range(count)]
                print(f"no acknowledgment after {how.name} of the leader, {kind.__doc__}: slowest of {count} "
                      f"{max(gaps) * 1000:.0f} ms, median {median(gaps) * 1000:.0f} ms", flush=True)
    with Cluster.joined(3, ["strom.loops=1"], program=before) as cluster:
        await_voters(cluster)
        roll(cluster)


def gap(cluster: Cluster, admin: AdminClient, pulse: Pulse, how: signal.Signals) -> float:
    """Ends the leader and starts it again."""
    leader = cluster.node(leader_in_sync(admin))
    pulse.start()
    until(lambda: len(pulse.times) > 50, "a producer begins")
    begun = time.monotonic()
    leader.end(how)
    count = len(pulse.times)
    until(lambda: len(pulse.times) > count + 50, "a producer goes on")
    found = pulse.gap(begun - 0.05)
    pulse.over.set()
    pulse.join()
    assert not pulse.errors, pulse.errors[:5]
    leader.start()
    return found


def leader_in_sync(admin: AdminClient, topic: str = TOPIC) -> int:
    """The leader of the first partition, when all copies of the topic are in sync."""

    def leader() -> int | None:
        partitions = admin.list_topics(topic, 5).topics[topic].partitions
        return partitions[0].leader if all(len(each.isrs) == 3 for each in partitions.values()) else None

    return until(leader, "all copies are in sync", 60)


def roll(cluster: Cluster) -> None:
    """Restarts one broker after the other while clients work."""
    this = Round(cluster, "rolling", 1, copies=3)

    def restart(node: Node) -> None:
        leader_in_sync(this.admin, this.topic)
        node.program = None
        node.restart()

    def restart_all() -> None:
        time.sleep(2)
        for node in cluster.nodes:
            restart(node)
        time.sleep(2)

    anomalies = this.run(restart_all)
    # ListOffsets is not sent again by librdkafka when the leader has changed.
    met = sorted({error for client in this.everyone if client is not this.watch for _, error in client.met})
    print(f"rolling restart: {this.summary}")
    assert not anomalies and not met, (anomalies[:5], met)


if __name__ == "__main__":
    measure(int(sys.argv[1]), os.environ.get("STROM_BEFORE"))
