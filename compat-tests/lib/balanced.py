"""A cluster whose balancer acts within seconds, and what its users see of it."""

import json
from collections import Counter
from pathlib import Path
from urllib.request import urlopen

from confluent_kafka import Producer
from conformance.lib.broker import connect
from lib.cluster import Cluster, until
from lib.commands import run

QUICK = ["strom.balance.interval.ms=200", "strom.balance.max.disk.percent=99", "leader.imbalance.check.interval.seconds=1"]
MIB = 1 << 20


class Balanced(Cluster):
    @property
    def running(self):
        return [node for node in self.nodes if node.process.poll() is None and "process.roles=controller" not in node.settings]

    def attempt(self, line, node=None):
        return run(node or self.running[0], *line.split(), seconds=120)

    def do(self, line):
        done = self.attempt(line)
        assert done.returncode == 0, f"{line}: {done.stderr}"
        return done.stdout

    def ask(self, line):
        return json.loads(self.do(f"{line} --json"))

    def set(self, settings):
        self.do(f"config set --broker all {settings}")

    def await_state(self, text, seconds=90):
        def has_it():
            status = self.do("cluster status")
            assert f"balance  {text}" in status, status
            return True

        until(has_it, text, seconds, pause=0.1)

    def create(self, places, topic="t"):
        assignments = [{"PartitionIndex": index, "BrokerIds": brokers} for index, brokers in enumerate(places)]
        wish = {"Name": topic, "NumPartitions": -1, "ReplicationFactor": -1, "Assignments": assignments}
        with connect(to=self.running[0].bootstrap) as connection:
            answer = connection.call("CreateTopics", 4, {"timeoutMs": 30000, "Topics": [wish]}, timeout=40)
        assert answer["Topics"][0]["ErrorCode"] == 0, answer
        until(lambda: all(len(self.partitions(topic, node)) == len(places) for node in self.running), "the topic")

    def metadata(self, topics, node=None):
        with connect(to=(node or self.running[0]).bootstrap) as connection:
            return connection.call("Metadata", 5, {"Topics": topics, "AllowAutoTopicCreation": False})

    def partitions(self, topic="t", node=None):
        found = self.metadata([{"Name": topic}], node)
        return sorted(found["Topics"][0]["Partitions"], key=lambda each: each["PartitionIndex"])

    def places(self, topic="t"):
        return [each["ReplicaNodes"] for each in self.partitions(topic)]

    def counts(self):
        return Counter(broker for place in self.places() for broker in place)

    def producer(self):
        return Producer({"bootstrap.servers": self.running[0].bootstrap, "enable.idempotence": True, "log_level": 0})

    def fill(self, sizes, topic="t"):
        producer = self.producer()
        for index, size in enumerate(sizes):
            for _ in range(int(size) >> 16):
                producer.produce(topic, bytes(1 << 16), partition=index)
        assert producer.flush(120) == 0

    def await_setting(self, owner, name):
        """Waits until each broker knows that a setting was changed; `{node}` in `owner` is that broker."""
        for node in self.running:
            line = f"config describe --changed {owner.format(node=node.node)}"
            until(lambda line=line, node=node: name in self.attempt(line, node).stdout, name, pause=0.1)

    def hold_back(self, count, topic="t"):
        """Fills so many partitions, and throttles their leaders so that no move of them ends."""
        self.fill([8 * MIB] * count, topic)
        self.set("leader.replication.throttled.rate=1")
        self.do(f"config set --topic {topic} leader.replication.throttled.replicas=*")

    def crawl(self, places):
        """Makes the balancer begin one move of such partitions, which never ends."""
        self.create(places)
        self.hold_back(len(places))
        self.set("strom.balance=on strom.balance.max.moves=1")
        until(lambda: self.places() != places, "a move", 90, pause=0.1)

    def memory(self, number):
        with urlopen(f"http://{self.node(number).admin}/metrics", timeout=30) as answer:
            page = answer.read().decode()
        return int(page.split('strom_memory_bytes{account="balance"} ')[1].split()[0])

    def stored(self, number, partition):
        return sum(file.stat().st_size for file in Path(self.node(number).data).glob(f"t-{partition}/*.log"))
