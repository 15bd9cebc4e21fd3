"""The clients that work while the operator does, and the checks of what they were promised."""

import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager

from confluent_kafka import KafkaError, Message, Producer
from confluent_kafka.admin import AdminClient

from lib import clients
from lib.faults.rounds import PARTITIONS, Round
from lib.faults.workload import Client, Tail, Transactor, Watch, Writer

from .console import PATIENCE, Console, NotYet
from .replicas import Replica, replicas_of

# By default librdkafka waits up to ten seconds before it tries a broker again, and ten for one that is silent.
EAGER = {"reconnect.backoff.max.ms": 500, "retry.backoff.max.ms": 500, "api.version.request.timeout.ms": 2000}


class EagerWriter(Writer):
    def settings(self) -> dict[str, object]:
        return super().settings() | EAGER


class EagerTransactor(Transactor):
    def settings(self) -> dict[str, object]:
        return super().settings() | EAGER


class Stream(Round):
    """A topic with three replicas, a producer, a transactional one and a consumer."""

    def make_clients(self, *place: object) -> None:
        self.writers = [EagerWriter("writer", *place, pause=0.04)]
        self.transactors = [EagerTransactor("transactor", *place, pause=0.1)]
        self.tails = [Tail("tail", *place, committed=True)]
        self.watch = Watch("watch", *place)

    def settle(self) -> None:
        # The first one may know only addresses that the nodes have left.
        self.admin = AdminClient({"bootstrap.servers": self.cluster.bootstrap, "log_level": 0})
        super().settle()

    def check_writes(self, marks: list[int]) -> None:
        """Raises NotYet until each partition has acknowledged a record, and a transaction has ended, after `marks`."""
        served = {sent.partition for sent in self.writers[0].sent[marks[0] :] if sent.acknowledged >= 0}
        if len(served) < PARTITIONS:
            raise NotYet(f"{self.topic} takes no writes in partitions {sorted(set(range(PARTITIONS)) - served)}")
        if len(self.transactors[0].fates) <= marks[1]:
            raise NotYet(f"no transaction of {self.topic} ends")

    def marks(self) -> list[int]:
        return [len(self.writers[0].sent), len(self.transactors[0].fates)]

    def acknowledged(self) -> dict[int, dict[int, bytes]]:
        """{partition: {offset: value}}, so far."""
        found: dict[int, dict[int, bytes]] = {partition: {} for partition in range(PARTITIONS)}
        for writer in (*self.writers, *self.transactors):
            for sent in writer.sent[:]:
                if sent.offset >= 0:
                    value = found[sent.partition].setdefault(sent.offset, sent.record.value)
                    assert value == sent.record.value, f"{self.topic}: {value!r} and {sent} have the same offset"
        return found


class Table(Client):
    """Writes keys to a compacted topic and deletes them. No key is used again, so a missed tombstone stays visible."""

    TOPIC = "table"
    SETTINGS = ["cleanup.policy=compact", "delete.retention.ms=1000", "segment.ms=700", "min.cleanable.dirty.ratio=0",
                "min.insync.replicas=2"]
    KEYS = 20

    def __init__(self, bootstrap: str, seed: int):
        super().__init__("table", bootstrap, self.TOPIC, 1, seed)
        self.producer = self.new_producer({"enable.idempotence": True, "message.timeout.ms": 600_000})
        self.rows: dict[bytes, bytes] = {}
        self.number, self.end = 0, 0
        # Whoever holds it sees `rows` and `end` as they are acknowledged.
        self.turn = threading.Lock()

    def new_producer(self, settings: dict[str, object]) -> Producer:
        return Producer({"bootstrap.servers": self.bootstrap, "linger.ms": 0, "log_level": 0} | EAGER | settings)

    def step(self) -> None:
        with self.turn:
            self.number += 1
            self.put(self.producer, b"key-%d" % self.number, b"value-%d" % self.number)
            if len(self.rows) > self.KEYS:
                self.put(self.producer, self.random.choice(sorted(self.rows)), None)
            while self.producer.flush(1) and not self.over.is_set():
                pass
        self.over.wait(0.2)

    def put(self, producer: Producer, key: bytes, value: bytes | None) -> None:
        producer.produce(self.topic, value, key, on_delivery=self.report)
        if value is None:
            del self.rows[key]
        else:
            self.rows[key] = value

    def report(self, error: KafkaError | None, message: Message) -> None:
        if error is None:
            self.end = max(self.end, (message.offset() or 0) + 1)
        else:
            self.complaints.append(("failed-send", f"{message.key()!r}: {error}"))

    @contextmanager
    def paused(self) -> Iterator[None]:
        assert self.turn.acquire(timeout=PATIENCE), f"{self.topic} takes no writes"
        try:
            yield
        finally:
            self.turn.release()

    def open_transaction(self) -> Producer:
        """Writes a record that no reader of committed records may ever get."""
        producer = self.new_producer({"transactional.id": self.topic, "transaction.timeout.ms": 600_000})
        clients.insist(producer.init_transactions, PATIENCE)
        # The first batch of a leader epoch stays for ever, and the marker of its transaction with it.
        with self.paused():
            plain = self.new_producer({"enable.idempotence": True})
            self.put(plain, b"before-%d" % self.number, b"plain")
            assert plain.flush(PATIENCE) == 0, f"{self.topic} takes no writes"
        producer.begin_transaction()
        producer.produce(self.topic, b"never committed", b"aborted-%d" % self.number)
        assert producer.flush(PATIENCE) == 0, f"{self.topic} takes no writes"
        return producer

    def abort_and_commit(self, producer: Producer) -> int:
        """Aborts the open transaction, deletes a key, and commits another transaction. Returns the end after that."""
        with self.paused():
            clients.insist(producer.abort_transaction, PATIENCE)
            producer.begin_transaction()
            self.put(producer, min(self.rows), None)
            clients.insist(producer.commit_transaction, PATIENCE)
            return self.end

    def check(self, replica: Replica) -> None:
        """Compares a replica with what was written; the table must be paused."""
        latest = {record.key: record.value for record in replica.read(self.end, committed=True)}
        found = {key: value for key, value in latest.items() if value is not None}
        extra, missing = found.items() - self.rows.items(), self.rows.items() - found.items()
        assert not extra, f"{replica} serves rows that are deleted or aborted: {sorted(extra)[:5]}"
        assert not missing, f"{replica} lacks acknowledged rows: {sorted(missing)[:5]}"


class Load:
    """A topic with the default of min.insync.replicas, one with 2, and a compacted one."""

    def __init__(self, console: Console, seed: int):
        self.console, self.fleet = console, console.fleet
        settings = " ".join(f"--config {each}" for each in Table.SETTINGS)
        console.do(f"topic create {Table.TOPIC} --partitions 1 --replicas 3 {settings}")
        self.streams = [Stream(self.fleet, f"needs-{count}", seed, copies=3, min_in_sync=count) for count in (1, 2)]
        self.table = Table(self.fleet.bootstrap, seed)
        self.clients = [self.table, *(client for stream in self.streams for client in stream.everyone)]
        console.alarms.append(self.check_clients)

    def __enter__(self) -> "Load":
        for client in self.clients:
            client.start()
        return self

    def __exit__(self, *_: object) -> None:
        for client in self.clients:
            client.over.set()

    def check_clients(self) -> None:
        for client in self.clients:
            assert not client.complaints, f"{client.name} of {client.topic}: {client.complaints[:3]}"

    @contextmanager
    def doubting(self) -> Iterator[None]:
        """Meanwhile a former leader may name an old end of a partition."""
        begun = time.monotonic()
        yield
        for stream in self.streams:
            stream.history.doubts.append((begun, time.monotonic()))

    def await_writes(self) -> None:
        """Waits until every partition has acknowledged a new record."""
        marks, end = [stream.marks() for stream in self.streams], self.table.end

        def look() -> None:
            for stream, mark in zip(self.streams, marks):
                stream.check_writes(mark)
            if self.table.end == end:
                raise NotYet(f"{self.table.topic} takes no writes")

        self.console.wait("all partitions take writes", look)

    def check_replicas(self) -> None:
        """Checks that every replica has every record that was acknowledged so far."""
        for stream in self.streams:
            promised = stream.acknowledged()
            self.console.wait(f"all replicas of {stream.topic} are read", lambda: self.compare(stream.topic, promised))
        with self.table.paused():
            self.console.wait(f"all replicas of {self.table.topic} are read",
                              lambda: [self.table.check(each) for each in replicas_of(self.fleet, self.table.topic)])

    def compare(self, topic: str, promised: dict[int, dict[int, bytes]]) -> None:
        for replica in replicas_of(self.fleet, topic):
            due = promised[replica.partition]
            there = {record.offset: record.value for record in replica.read(max(due, default=-1) + 1)}
            lost = sorted(due.items() - there.items())
            assert not lost, f"{replica} lacks {len(lost)} acknowledged records; (offset, value): {lost[:3]}"

    def finish(self) -> str:
        """Ends the clients and checks all that they did and saw. Returns a summary."""
        self.__exit__()
        for stream in self.streams:
            stream.settle()
            stream.collect()
            anomalies = stream.anomalies()
            assert not anomalies, f"{len(anomalies)} anomalies in {stream.topic}: {anomalies[:5]}"
        self.table.join(PATIENCE)
        records = sum(sent.acknowledged >= 0 for stream in self.streams for sent in stream.history.sent)
        transactions = sum(len(stream.history.fates) for stream in self.streams)
        return f"{records} acknowledged records, {transactions} transactions, {self.table.number} keys"
