"""Surviving brokers lead real clients away from a frozen one."""

import subprocess
import tempfile
from collections import Counter
from contextlib import ExitStack, closing

import pytest
from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient
from conformance.lib.broker import connect
from lib.clients import Reader, stable_ends
from lib.cluster import until

from .partitions import metrics, state
from .words import brokers, controller, known

# No client's own timeout ends within a test.
PATIENT = {"socket.timeout.ms": 300000, "request.timeout.ms": 900000, "message.timeout.ms": 900000}
IDEMPOTENT = {"enable.idempotence": "true"}
TRANSACTIONAL = {"transactional.id": "app", "transaction.timeout.ms": 900000}
SETTINGS = ["strom.admin.listener=HTTP://127.0.0.1:0", "transaction.state.log.num.partitions=1",
            "strom.broker.silence.timeout.ms=1000"]
# With the first, only a hold can move a partition.
LONG_SESSION, SHORT_SESSION = "broker.session.timeout.ms=600000", "broker.session.timeout.ms=6000"


def create(cluster, frozen, replicas):
    """Creates topics with so many replicas. Each broker leads one of their three partitions, and the frozen one the first."""
    ids = [frozen.node, *(node.node for node in cluster.others(frozen.node))]
    wishes = [{"Name": name, "NumPartitions": -1, "ReplicationFactor": -1,
               "Assignments": [{"PartitionIndex": index, "BrokerIds": (ids[index:] + ids[:index])[:count]} for index in range(3)]}
              for name, count in replicas.items()]
    with connect(to=frozen.bootstrap) as connection:
        connection.call("CreateTopics", 4, {"timeoutMs": 30000, "Topics": wishes}, timeout=35)
    for node in cluster.nodes:
        for name in replicas:
            known(node, name, 3)


def bystander(cluster):
    """A broker that is neither the controller nor the coordinator of transactions."""
    first = controller(cluster.nodes)
    coordinator, _ = state(first, "__transaction_state")
    return next(node for node in cluster.others(first.node) if node.node != coordinator)


class Writer:
    """A producer that writes rounds: one record to each partition of its topics."""

    def __init__(self, cluster, name, topics, settings=None):
        self.name, self.topics, self.rounds, self.acknowledged = name, topics, 0, Counter()
        self.producer = Producer({"bootstrap.servers": cluster.bootstrap, "log_level": 0, **PATIENT, **(settings or {})})
        self.is_transactional = settings == TRANSACTIONAL
        if self.is_transactional:
            self.producer.init_transactions(60)

    def begin_round(self):
        self.rounds += 1
        if self.is_transactional:
            self.producer.begin_transaction()
        for topic in self.topics:
            for index in range(3):
                self.producer.produce(topic, f"{self.name} {self.rounds}", partition=index, on_delivery=self.note)

    def note(self, error, record):
        self.acknowledged[record.topic(), record.partition()] += not error

    def end_round(self):
        """Sends nothing more until all records are acknowledged."""
        assert self.producer.flush(40) == 0, f"the producer that {self.name} still waits"
        if self.is_transactional:
            self.producer.commit_transaction(40)

    def has_all_acknowledged(self, topic, index):
        self.producer.poll(0)
        return self.acknowledged[topic, index] == self.rounds


def write_round(writers):
    for writer in writers:
        writer.begin_round()
    for writer in writers:
        writer.end_round()


def check_each_record_is_stored_once(node, writers):
    places = sorted({(topic, index) for writer in writers for topic in writer.topics for index in range(3)})
    admin = AdminClient({"bootstrap.servers": node.bootstrap, "log_level": 0})
    with closing(Reader(node.bootstrap, places)) as reader:
        assert reader.read_to(until(lambda: stable_ends(admin, places), "the ends"))
    for topic, index in places:
        sent = [f"{writer.name} {number + 1}" for writer in writers if topic in writer.topics for number in range(writer.rounds)]
        assert sorted(value.decode() for _, value in reader.records[topic, index]) == sorted(sent), (topic, index)


def test_clients_leave_a_frozen_broker(three_voters) -> None:
    """The newest librdkafka writes to and reads from its partitions while it is still frozen, and so does kcat's old one read."""
    cluster = three_voters(SETTINGS)
    frozen = cluster.others(controller(cluster.nodes).node)[0]
    create(cluster, frozen, {"plain": 3, "idempotent": 3})

    with ExitStack() as stack:
        settings = {"bootstrap.servers": cluster.bootstrap, "log_level": 0, **PATIENT}
        producers = {"plain": Producer(settings), "idempotent": Producer(settings | IDEMPOTENT)}
        printed = stack.enter_context(tempfile.NamedTemporaryFile("r"))
        kcat = ["kcat", "-E", "-b", cluster.bootstrap, "-Xsocket.timeout.ms=300000", "-C", "-qu", "-t", "plain"]
        stack.callback(stack.enter_context(subprocess.Popen(kcat, stdout=printed)).kill)
        # Its own timeout is a minute, which no wait of this test reaches.
        reader = stack.enter_context(closing(Reader(cluster.bootstrap, [(name, index) for name in producers for index in range(3)])))
        sent = []

        def numbers(name, index):
            return [int(value) for _, value in reader.records[name, index]]

        def have_all_arrived(count):
            """Writes one more record to each topic: only a client that uses a survivor can be nudged."""
            sent.append(number := len(sent))
            for name, producer in producers.items():
                producer.produce(name, str(number), partition=number % 3)
            reader.read(0.02)
            with open(printed.name) as lines:
                read = [set(map(int, lines)), *({each for index in range(3) for each in numbers(name, index)} for name in producers)]
            return all(each >= set(range(count)) for each in read)

        until(lambda: have_all_arrived(30), "the first records", ignored=())
        frozen.pause()
        count = len(sent) + 30
        until(lambda: have_all_arrived(count), "the records behind the freeze", 45, ignored=())

    for name, index in reader.records:
        # Without idempotence, what the frozen broker had not answered may be there twice.
        if (name, index) != ("plain", 0):
            assert numbers(name, index) == sorted(set(numbers(name, index))), (name, index)
    given = {line for node in cluster.others(frozen.node) for line in metrics(node) if not line.endswith(" 0")}
    for kind in "hint", "refusal":
        assert any(line.startswith(f'strom_client_nudges_total{{kind="{kind}"}}') for line in given), kind


@pytest.mark.parametrize(("replicas", "session"), [(3, LONG_SESSION), (2, SHORT_SESSION)], ids=["three_replicas", "two_replicas"])
def test_producers_that_flush_or_commit_leave_a_frozen_broker(three_voters, replicas, session) -> None:
    """They send nothing while they wait, so the answers that waited for the frozen follower must have the hint."""
    cluster = three_voters([*SETTINGS, session])
    writers = [Writer(cluster, "flushes", ["orders"]), Writer(cluster, "commits", ["orders"], TRANSACTIONAL)]
    frozen = bystander(cluster)
    create(cluster, frozen, {"orders": replicas})
    write_round(writers)
    frozen.pause()
    write_round(writers)
    check_each_record_is_stored_once(cluster.others(frozen.node)[0], writers)


@pytest.mark.parametrize("session", [LONG_SESSION, SHORT_SESSION], ids=["held_out", "fenced"])
def test_no_record_is_doubled_by_a_broker_that_returns_to_its_partitions(three_voters, session) -> None:
    """Producers with idempotence go on meanwhile. The one without it keeps its connection to the frozen broker."""
    cluster = three_voters([*SETTINGS, session])
    replicas = {"one": 1, "two": 2, "three": 3}
    waiting = [Writer(cluster, "flushes", ["three"], IDEMPOTENT), Writer(cluster, "commits", ["three"], TRANSACTIONAL)]
    plain, idempotent = Writer(cluster, "plain", list(replicas)), Writer(cluster, "idempotent", list(replicas), IDEMPOTENT)
    frozen = bystander(cluster)
    survivor = cluster.others(frozen.node)[0]
    create(cluster, frozen, replicas)
    write_round(writers := [*waiting, plain, idempotent])

    frozen.pause()
    for writer in plain, idempotent:
        writer.begin_round()
    write_round(waiting)
    if session == SHORT_SESSION:
        until(lambda: frozen.node not in brokers(survivor), "the end of the session")
    # These answers of a survivor come after the election, so each could have a hint.
    for writer in plain, idempotent:
        writer.begin_round()
        until(lambda writer=writer: writer.has_all_acknowledged("one", 1), f"a survivor's answer to {writer.name}")
    until(lambda: idempotent.has_all_acknowledged("three", 0), "the new leader's answers")

    frozen.resume()
    for writer in plain, idempotent:
        writer.end_round()
    check_each_record_is_stored_once(survivor, writers)
