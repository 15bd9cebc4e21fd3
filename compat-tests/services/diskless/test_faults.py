"""Three nodes without volumes are killed, stopped, paused, isolated and wiped, while clients write and read.

Their store is Ceph, behind a proxy that adds 100 ms to each request. Node 1 is the voter, and the half hour runs with the default settings of brokers.
The rounds and their checker
are those of compat-tests/cluster/faults, so `python -m lib.faults.series DIRECTORY` checks a round that was kept.
"""

import shutil

import pytest
from confluent_kafka import Consumer, KafkaException, TopicPartition
from lib.cluster import until
from lib.diskless import CLUSTER_ID, SETTINGS, WITHOUT_VOLUMES, cluster_id, through
from lib.faults.brokers import FaultyCluster
from lib.faults.disturber import Disturber
from lib.faults.java_writer import JavaWriter
from lib.faults.rounds import Round
from lib.faults.series import run_rounds
from lib.faults.workload import Client, Tail, Watch
from lib.operating.load import EAGER, EagerTransactor, EagerWriter
from lib.stores import Ceph

from services.tier.link import Link

DEFAULTS = ["broker.session.timeout.ms=9000", "broker.heartbeat.interval.ms=2000"]


class Committer(Client):
    """A member of a group. It commits one partition at a time, so that its next commit does not hide a lost one."""

    def __init__(self, *place):
        super().__init__(*place)
        self.promised, self.chosen = {}, None
        self.consumer = Consumer(EAGER | {"bootstrap.servers": self.bootstrap, "group.id": self.topic, "log_level": 0,
                                          "enable.auto.commit": False, "auto.offset.reset": "earliest"})
        self.consumer.subscribe([self.topic])

    def step(self):
        try:
            if messages := self.consumer.consume(10_000, 0.5):
                if errors := [each.error() for each in messages if each.error()]:
                    raise KafkaException(errors[0])
                self.chosen = self.random.choice(messages)
            if messages or (self.chosen is not None and not self.promised):
                self.compare()
                (done,) = self.consumer.commit(self.chosen, asynchronous=False)
                if not done.error:
                    self.promised[done.partition] = done.offset
        except KafkaException as problem:
            self.meet(problem.args[0], "in a group")

    def compare(self):
        """Returns whether the coordinator has named all offsets."""
        found = self.consumer.committed([TopicPartition(self.topic, each) for each in range(self.partitions)], 10)
        for each in found:
            if not each.error and each.offset < self.promised.get(each.partition, each.offset):
                self.complaints.append(("lost-commit", f"{each}, after {self.promised[each.partition]} was committed"))
        return not any(each.error for each in found)

    def finish(self):
        until(lambda: self.promised or self.step(), "a commit", 60)
        until(self.compare, "the committed offsets", 60)
        self.consumer.close()


class LightRound(Round):
    def make_clients(self, *place):
        self.writers = [EagerWriter(f"writer-{number}", *place, pause=0.04) for number in range(2)] + [JavaWriter("java", *place)]
        self.transactors = [EagerTransactor(f"transactor-{number}", *place, pause=0.04) for number in range(2)]
        self.tails = [Tail(f"tail-{number}", *place, committed=number > 0) for number in range(2)]
        self.watch, self.committer = Watch("watch", *place), Committer("committer", *place)

    @property
    def everyone(self):
        return [*super().everyone, self.committer]


class Wiper(Disturber):
    def __init__(self, load, seed):
        super().__init__(load.cluster, seed)
        self.transactors = load.transactors

    def wait_for(self, nodes):
        """ZD7: at least after every third fault, all faults end, and each transactor must finish a transaction."""
        if nodes != self.cluster.nodes and self.done.total() % 3:
            return super().wait_for(nodes)
        super().wait_for(self.cluster.nodes)
        before = {each: len(each.fates) for each in self.transactors}
        until(lambda: all(len(each.fates) > count for each, count in before.items()), "transactions end", 90, pause=0.1)

    def acts(self):
        return [self.kill, self.wipe, self.wipe, self.stop, self.pause, self.pause, self.isolate, self.outage]

    def run(self, seconds):
        """Ends with the loss of all disks, so that the last readers get only what the store has."""
        super().run(seconds)
        self.note("the last outage")
        self.end("the last outage", self.outage(None), 0)

    def wipe(self, node):
        restart = self.kill(node)
        shutil.rmtree(node.data)
        return restart

    def outage(self, node):
        restart = super().outage(node)
        for each in self.cluster.nodes:
            shutil.rmtree(each.data)
        return restart

    def kill(self, node):
        assert node.process.poll() in (None, -9), f"node {node.number} has ended by itself: {node.last_words()}"
        return super().kill(node)


@pytest.mark.parametrize("usual_minutes", [
    pytest.param(2, marks=[pytest.mark.occasional, pytest.mark.timeout(1800)]),
    pytest.param(30, marks=[pytest.mark.long, pytest.mark.timeout(7200)]),
])
def test_nodes_without_volumes_lose_nothing_under_faults(seed, minutes, usual_minutes):
    with Ceph() as server, Link(server.port) as link, cluster_id(CLUSTER_ID):
        link.delays[b"HTTP"] = 0.1
        # Short sessions and segments fit more into a short run. FaultyCluster has its own, which the defaults replace.
        times = [*SETTINGS, "log.roll.ms=5000"] if usual_minutes < 30 else DEFAULTS
        settings = [*times, *WITHOUT_VOLUMES, *through(link, server)]
        with FaultyCluster(3, settings, voter_count=1) as cluster:
            run_rounds(seed, minutes or usual_minutes,
                       lambda seed: (load := LightRound(cluster, f"round-{seed}", seed, 1), Wiper(load, seed)))
    assert any(line.startswith(b"GET") and b".segment" in line for line in link.requests), "the tier took no part"
