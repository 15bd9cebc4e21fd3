"""The latency, the recovery and the requests of diskless topics, with a store that takes 100 ms for a PUT and 25 ms otherwise.

Each case has a new cluster with a separate controller, whose metadata is in the store. Records have 1 KiB. The client is
librdkafka, which retries after 100 ms. The store has its objects in memory, which takes twice `mebibytes`.
"""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,no-untyped-call, misc"
import contextlib
import itertools
import json
import os
import shutil
import signal
import subprocess
import threading
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from confluent_kafka import Consumer, Message, Producer, TopicPartition
from lib import jars
from lib.cluster import Cluster, Node, free_ports, relay_settings, until
from lib.commands import strom
from lib.stores import SlowStore
from services.tier.records import status

from .. import proc, tools
from . import Figures

MIB, PATIENCE, RECORD = 1 << 20, 180, os.urandom(1024)
KINDS = ("PUT", "LIST", "GET/HEAD", "DELETE")
CLIENT = {"retry.backoff.max.ms": 100, "reconnect.backoff.max.ms": 100, "log_level": 0}


class Diskless(Cluster):
    """A controller, which is node 0, and its brokers."""

    def __init__(self, store: SlowStore, is_in_tier: bool, *settings: str):
        (port,) = free_ports(1)
        self.store = store
        self.shared = [*store.settings(), "log.diskless.enable=true", *settings,
                       f"strom.metadata.in.tier={json.dumps(is_in_tier)}", "controller.listener.names=CONTROLLER",
                       f"controller.quorum.voters=0@127.0.0.1:{port}"]
        own = ["node.id=0", "process.roles=controller", f"listeners=CONTROLLER://127.0.0.1:{port}"]
        super().__init__([Node(self.shared + own).start()])

    @property
    def bootstrap(self) -> str:
        return ",".join(node.bootstrap for node in self.nodes[1:])

    def add(self, *settings: str) -> None:
        self.nodes.append(Node([*self.shared, f"node.id={len(self.nodes)}", "process.roles=broker", *settings]))
        self.nodes[-1].start()


@contextlib.contextmanager
def running(brokers: int, is_in_tier: bool = True, *settings: str) -> Iterator[Diskless]:
    os.environ["CLUSTER_ID"] = "4L6g3nShT-eMCtK--X86sw"
    with SlowStore() as store, Diskless(store, is_in_tier, *settings) as cluster:
        for _ in range(brokers):
            cluster.add()
        yield cluster


class Topic:
    """A new topic with one record in each partition, and its producer. A pinned topic is on broker 1."""

    def __init__(self, cluster: Diskless, partitions: int, *options: str, is_pinned: bool = False, linger: int = 5,
                 is_idempotent: bool = True, batch_bytes: int = 1_000_000, name: str = "app"):
        self.cluster, self.partitions, self.record = cluster, partitions, RECORD
        pinned = ["--replica-assignment", ",".join("1" * partitions), "--config", "strom.pinned=true"]
        strom(cluster, "topic", "create", "t", *(pinned if is_pinned else ["--partitions", str(partitions)]), *options)
        self.client = CLIENT | {"bootstrap.servers": cluster.bootstrap, "client.id": name}
        self.producer = Producer(self.client | {"enable.idempotence": is_idempotent, "linger.ms": linger,
                                                "batch.size": batch_bytes, "message.max.bytes": batch_bytes})
        self.latencies: list[float] = []
        self.times: list[float] = []
        self.write(partitions)

    def note(self, error: object, message: Message) -> None:
        assert not error, error
        self.latencies.append(message.latency())
        self.times.append(time.monotonic())

    def send(self, number: int) -> None:
        while len(self.producer) * len(self.record) >= 64 * MIB:
            self.producer.poll(0.1)
        self.producer.produce("t", self.record, partition=number % self.partitions, on_delivery=self.note)

    def write(self, count: int) -> None:
        for number in range(count):
            self.send(number)
        assert self.producer.flush(PATIENCE) == 0, "records were not acknowledged"

    @contextlib.contextmanager
    def loaded(self, rate: int) -> Iterator[None]:
        """Sends so many records a second while a block runs. `latencies` and `times` are then those of these records."""
        def keep_sending() -> None:
            begun, number = time.monotonic(), 0
            while not over.wait(0.002):
                while number < (time.monotonic() - begun) * rate:
                    self.send(number := number + 1)
                self.producer.poll(0)
            self.write(self.partitions)

        over, self.latencies, self.times = threading.Event(), [], []
        with ThreadPoolExecutor(1) as pool:
            sending = pool.submit(keep_sending)
            try:
                yield
            finally:
                over.set()
            sending.result()

    def read_live(self, rate: int, seconds: float) -> list[float]:
        """Reads the records while they are sent, and returns their ages."""
        ages: list[float] = []
        with contextlib.closing(Consumer(self.client | {"group.id": "g", "enable.auto.commit": False})) as reader:
            reader.assign([TopicPartition("t", number, 0) for number in range(self.partitions)])
            assert len(reader.consume(self.partitions, PATIENCE)) == self.partitions
            with self.loaded(rate):
                for _ in range(int(rate * seconds)):
                    message = reader.poll(PATIENCE)
                    assert message and not message.error()
                    ages.append(time.time() - message.timestamp()[1] / 1000)
        return ages

    def led_by(self, node: int) -> int:
        partitions = self.producer.list_topics("t", 5).topics["t"].partitions
        return sum(each.leader == node for each in partitions.values())


def percentile(seconds: list[float], rank: int) -> float:
    return sorted(seconds)[len(seconds) * rank // 100] * 1000


def requests(what: str, counts: Counter[str], factor: float) -> Figures:
    return ((f"{what}: {kind}", counts[kind] * factor) for kind in KINDS)


def latency(run: Any, given: Any) -> Figures:
    classic = ["--replicas", "3", "--config", "diskless.enable=false"]
    for options, is_idempotent in itertools.product(([], classic), (False, True)):
        name = ("three replicas" if options else "diskless") + ", idempotent" * is_idempotent
        with running(3) as cluster:
            topic = Topic(cluster, 6, *options, is_idempotent=is_idempotent)
            ages = topic.read_live(given.rate, given.seconds)
            for what, times, rank, goal in (("produce", topic.latencies, 50, 300), ("produce", topic.latencies, 99, 500),
                                            ("end to end", ages, 99, 550)):
                yield f"{name}: {what} p{rank}, ms" + ("" if options else f" (goal: {goal})"), percentile(times, rank)


def relay(run: Any, given: Any) -> Figures:
    """All leaders are in the zone a."""
    for (way, zone), is_idempotent in itertools.product((("directly", "a"), ("relayed", "b")), (False, True)):
        name = way + ", idempotent" * is_idempotent
        with running(0) as cluster:
            for rack in "ab":
                cluster.add(*relay_settings(rack))
            topic = Topic(cluster, 2, is_pinned=True, is_idempotent=is_idempotent, name=f"app,diskless_az={zone}")
            ages = topic.read_live(given.rate, given.seconds)
            yield f"{name}: produce p50, ms (goal: 550)", percentile(topic.latencies, 50)
            yield f"{name}: produce p99, ms", percentile(topic.latencies, 99)
            yield f"{name}: end to end p99, ms (goal: 900)", percentile(ages, 99)


def lanes(run: Any, given: Any) -> Figures:
    for count in 1, 4:
        with running(3) as cluster:
            topic = Topic(cluster, 60, name=f"app,diskless_lanes={count}")
            with topic.loaded(given.rate):
                time.sleep(given.seconds)
            yield f"{count} lanes: produce p99, ms", percentile(topic.latencies, 99)


def producer(run: Any, given: Any) -> Figures:
    # With idempotence, librdkafka has five batches of a partition in flight only if each is one record.
    for size in 990_000, 1024:
        with running(1) as cluster:
            topic, count = Topic(cluster, 1, linger=100), int(given.seconds * 12_000_000 / size)
            topic.record, begun = os.urandom(size), time.monotonic()
            topic.write(count)
            rate = count * size / 1e6 / (time.monotonic() - begun)
            yield f"records of {size:,} bytes, MB/s (goal: 12)", rate


def recipes(run: Any, given: Any) -> Figures:
    """The producers have idempotence, which limits their requests in flight."""
    jars.install()
    for partitions, large in itertools.product((1, 12), (False, True)):
        name = f"{partitions} partitions, {'large batches' if large else 'defaults'}, MB/s"
        with running(1) as cluster:
            topic = Topic(cluster, partitions, "--config", "max.message.bytes=5000000", linger=100 if large else 5,
                          batch_bytes=4_000_000 if large else 1_000_000)
            settings = ["batch.size=1000000", "linger.ms=100"] if large else []
            java = [*jars.JAVA, "-cp", jars.LIBRARIES, f"{tools.HERE}/bench/features/Flood.java", str(given.seconds)]
            yield f"Java, {name}", float(subprocess.check_output([*java, f"bootstrap.servers={cluster.bootstrap}", *settings]))
            topic.times, end = [], time.monotonic() + given.seconds
            for number in itertools.takewhile(lambda _, end=end: time.monotonic() < end, itertools.count()):
                topic.send(number)
            topic.producer.poll(0)
            yield f"librdkafka, {name}", len(topic.times) * len(RECORD) / 1e6 / given.seconds
            topic.write(0)


def move(run: Any, given: Any) -> Figures:
    """Fourteen minutes of a steady trickle are 3,360 objects. A short interval makes them in a minute."""
    with running(2, True, *["diskless.append.commit.interval.ms=1"] * (given.objects > 0)) as cluster:
        topic = Topic(cluster, 1, is_pinned=True, is_idempotent=not given.objects)
        with topic.loaded(given.rate):
            time.sleep(given.seconds)
            until(lambda: cluster.store.counts()["PUT"] >= given.objects, "the objects", PATIENCE, 0.2)
            strom(cluster, "topic", "reassign", "t", "--to", "2")
            until(lambda: topic.led_by(2), "the move", PATIENCE, 0.1)
        gap = max(later - earlier for earlier, later in itertools.pairwise(topic.times))
        yield "longest gap of acknowledgements, s (goal: 1)", gap


def failover(run: Any, given: Any) -> Figures:
    for name, query in ("", ""), (", with a read that hangs", "hang"):
        with running(3) as cluster:
            # No segment fills up, so the records stay out of the tier.
            topic = Topic(cluster, 32, is_pinned=True, linger=100)
            topic.write(given.mebibytes * 1024)
            before, begun = cluster.store.counts(query), time.monotonic()
            cluster.node(1).end(signal.SIGKILL)
            until(lambda cluster=cluster: "fenced" in cluster.nodes[0].last_words(), "the fencing", PATIENCE, 0.01)
            fenced = time.monotonic()
            topic.write(32)
            yield f"from the kill until all partitions take records{name}, s", time.monotonic() - begun
            yield f"from the fencing on{name}, s (goal: {7 if query else 4} for 1 GiB)", time.monotonic() - fenced
            yield f"read by the two other brokers{name}, MiB", (cluster.store.counts() - before)["bytes"] / MIB


def wipe(run: Any, given: Any) -> Figures:
    with running(3) as cluster:
        topic = Topic(cluster, given.partitions)
        for node in cluster.nodes:
            node.end(signal.SIGKILL)
            shutil.rmtree(node.data)
        begun = time.monotonic()
        cluster.start()
        topic.write(given.partitions)
        yield "until all partitions take records, s (goal: 30 for 1,000)", time.monotonic() - begun


def transaction(run: Any, given: Any) -> Figures:
    with running(3) as cluster:
        writer = Producer(Topic(cluster, 3).client | {"transactional.id": "t"})
        writer.init_transactions(PATIENCE)
        ends: list[float] = []
        while not ends or ends[-1] < ends[0] + given.seconds:
            writer.begin_transaction()
            for number in range(3):
                writer.produce("t", RECORD, partition=number)
            writer.commit_transaction(PATIENCE)
            ends.append(time.monotonic())
        times = [later - earlier for earlier, later in itertools.pairwise(ends)]
        yield "p50, ms", percentile(times, 50)


def join(run: Any, given: Any) -> Figures:
    with running(3) as cluster:
        topic = Topic(cluster, given.partitions)
        begun = time.monotonic()
        cluster.add()
        until(lambda: topic.led_by(4) >= given.partitions // 4, "the moves", PATIENCE, 0.1)
        topic.write(given.partitions)
        yield "until it serves its share of the partitions, s", time.monotonic() - begun


def cost(run: Any, given: Any) -> Figures:
    with running(1) as cluster:
        topic = Topic(cluster, 4, linger=100, is_idempotent=False)
        broker, factor = cluster.node(1), 1024 / given.mebibytes
        before, counts = proc.cpu_seconds(broker.pid)[0], cluster.store.counts()
        topic.write(given.mebibytes * 1024)
        until(lambda: all(row["waitingRecords"] <= 64 * 1024 for row in status(cluster)), "the tier", PATIENCE, 1)
        yield from requests("requests for a GiB", cluster.store.counts() - counts, factor)
        yield "CPU-s/GiB", (proc.cpu_seconds(broker.pid)[0] - before) * factor
        yield "peak RSS, MiB", broker.memory()[1]


def hours(run: Any, given: Any) -> Figures:
    """`--seconds 900` includes a roll of the segments."""
    for place, rate in itertools.product(("in the store", "on a disk"), (20, 0)):
        with running(1, place == "in the store") as cluster:
            topic = Topic(cluster, 6)
            # Otherwise the requests of the first periodic tasks would be scaled up too.
            time.sleep(min(given.seconds, 70))
            with topic.loaded(rate):
                before = cluster.store.counts()
                time.sleep(given.seconds)
                yield from requests(f"{rate} records/s, metadata {place}", cluster.store.counts() - before, 3600 / given.seconds)
