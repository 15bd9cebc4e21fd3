"""The clients of a round: they write and read all the time, and remember what they did and saw."""

import json
import random
import threading
import time
from collections import deque

from confluent_kafka import KafkaError, KafkaException, Message, Producer
from confluent_kafka.admin import AdminClient
from lib import clients

from .history import End, Record, Sent, View

# Transactions stay open for a shorter time than this, whatever happens to brokers.
TRANSACTION_SECONDS = 60
# What a consumer must never hear: records that it may have seen are gone.
LOSSES = {KafkaError._AUTO_OFFSET_RESET, KafkaError._LOG_TRUNCATION, KafkaError.OFFSET_OUT_OF_RANGE}


class Client(threading.Thread):
    """Does one step after the other until it is over.

    `met` has the errors that pass, and when they came; `complaints` what no client should meet.
    """

    def __init__(self, name: str, bootstrap: str, topic: str, partitions: int, seed: int):
        super().__init__(name=name, daemon=True)
        self.bootstrap, self.topic, self.partitions = bootstrap, topic, partitions
        self.random, self.over = random.Random(f"{seed} {name}"), threading.Event()
        self.complaints: list[tuple[str, str]] = []
        self.met: list[tuple[float, str]] = []

    def run(self) -> None:
        try:
            while not self.over.is_set():
                self.step()
            self.finish()
        except Exception as problem:  # pylint: disable=broad-except
            self.complaints.append(("failed-client", f"{self.name}: {problem!r}"))

    def meet(self, error: KafkaError, where: str) -> None:
        self.met.append((time.monotonic(), f"{error.name()} {where}"))

    def step(self) -> None:
        raise NotImplementedError

    def finish(self) -> None:
        """Ends what is under way."""


class Writer(Client):
    """An idempotent producer."""

    def __init__(self, *place: object, pause: float = 0.01):
        super().__init__(*place)  # type: ignore[arg-type]
        self.pause, self.number, self.life, self.transaction = pause, 0, 0, 0
        self.sent: list[Sent] = []
        self.statistics = deque[str](maxlen=1)
        self.begin()

    def begin(self) -> None:
        """Makes the producer; one that failed is replaced, and the next has another name."""
        self.life += 1
        self.producer = Producer(self.settings())

    def settings(self) -> dict[str, object]:
        return {"bootstrap.servers": self.bootstrap, "enable.idempotence": True, "message.timeout.ms": 600_000,
                "linger.ms": self.random.choice((0, 5, 50)), "log_level": 0,
                "statistics.interval.ms": 10_000, "stats_cb": self.statistics.append}

    def step(self) -> None:
        self.send()
        self.producer.poll(self.pause)

    def send(self) -> None:
        index, partition = len(self.sent), self.random.randrange(self.partitions)
        self.number += 1
        record = Record(f"{self.name}.{self.life}", self.number, self.transaction)
        self.sent.append(Sent(record, partition))
        self.producer.produce(self.topic, record.value, partition=partition,
                              on_delivery=lambda error, message: self.report(index, error, message))

    def report(self, index: int, error: KafkaError | None, message: Message) -> None:
        if error is None:
            # A batch that the broker had already may come without its offset.
            offset = -1 if message.offset() is None else message.offset()
            self.sent[index] = self.sent[index]._replace(acknowledged=time.monotonic(), offset=offset)
        elif not self.transaction:
            self.complaints.append(("failed-send", f"{self.sent[index].record}: {error}"))

    def finish(self) -> None:
        if waiting := self.producer.flush(clients.PATIENCE):
            self.complaints.append(("stuck-producer", f"{self.name} waits for {waiting} records; {self.standing()}"))

    def standing(self) -> str:
        """What librdkafka said last of itself: enough to tell whether it sends, and to whom."""
        if not self.statistics:
            return "no statistics"
        told = json.loads(self.statistics[0])
        brokers = [(each["nodeid"], each["state"], each["waitresp_cnt"], each["txidle"] // 10**6) for each in told["brokers"].values()]
        partitions = [(each["partition"], each["leader"], each["msgs_inflight"])
                      for each in told["topics"][self.topic]["partitions"].values()]
        return (f"{time.time() - told['time']:.0f} s ago: {told['eos']['idemp_state']}; "
                f"brokers (id, state, unanswered, seconds without a request) {brokers}; partitions (index, leader, in flight) {partitions}")


class Transactor(Writer):
    """A transactional producer. Now and then another one takes its transactional id in the middle of a transaction."""

    def __init__(self, *place: object, pause: float = 0.01):
        self.fates: dict[tuple[str, int], str] = {}
        self.abandoned: list[Producer] = []
        super().__init__(*place, pause=pause)

    def begin(self) -> None:
        super().begin()
        clients.insist(self.producer.init_transactions, clients.PATIENCE)

    def settings(self) -> dict[str, object]:
        return super().settings() | {"transactional.id": f"{self.topic}-{self.name}", "message.timeout.ms": 50_000,
                                     "transaction.timeout.ms": TRANSACTION_SECONDS * 1000}

    def step(self) -> None:
        self.transaction += 1
        key, fate = (f"{self.name}.{self.life}", self.transaction), "committed"
        try:
            self.producer.begin_transaction()
            for _ in range(self.random.randint(1, 8)):
                super().step()
            if self.random.random() < 0.02:
                self.abandoned.append(self.producer)
                self.begin()
                fate = "aborted"
            elif self.random.random() < 0.2:
                # librdkafka asks for the end of a transaction that has not begun for the broker, and fails.
                self.producer.flush(clients.PATIENCE)
                clients.insist(self.producer.abort_transaction, clients.PATIENCE)
                fate = "aborted"
            else:
                clients.insist(self.producer.commit_transaction, clients.PATIENCE)
            self.fates[key] = fate
        except KafkaException as problem:
            self.fail(key, self.cause(problem.args[0]))
        time.sleep(self.pause)

    def cause(self, error: KafkaError) -> KafkaError:
        """produce() says only that the transaction has failed meanwhile; a commit says why."""
        try:
            if error.code() == KafkaError._STATE:
                self.producer.commit_transaction(clients.PATIENCE)
        except KafkaException as problem:
            return problem.args[0]
        return error

    def fail(self, key: tuple[str, int], error: KafkaError) -> None:
        """Aborts where the client asks for it. Otherwise the fate is unknown."""
        self.meet(error, "in a transaction")
        if error.txn_requires_abort():
            clients.insist(self.producer.abort_transaction, clients.PATIENCE)
            self.fates[key] = "aborted"
            return
        self.complaints.append(("failed-transaction", f"{key}: {error}"))
        self.abandoned.append(self.producer)
        self.begin()

    def finish(self) -> None:
        """Lets go of producers that would wait for a topic that is gone."""
        self.abandoned.clear()


class Tail(Client):
    """A consumer that reads new records. It is replaced now and then, by one that begins somewhere before."""

    def __init__(self, *place: object, committed: bool):
        super().__init__(*place)  # type: ignore[arg-type]
        self.committed, self.views = committed, list[View]()
        self.begin(0)

    def begin(self, start: int) -> None:
        places = [(self.topic, partition) for partition in range(self.partitions)]
        self.reader = clients.Reader(self.bootstrap, places, self.committed, start)
        self.reader.fail = self.fail  # type: ignore[method-assign]
        self.until = time.monotonic() + self.random.choice((3, 10, 30))

    def step(self) -> None:
        try:
            clients.within(30, self.reader.read, 0.2)
        except TimeoutError:
            # No broker can delay this call. librdkafka 2.16 deadlocks if a connection fails during a check of the leader's epoch.
            self.met.append((time.monotonic(), "a deadlock of a consumer"))
            self.views.append(view(f"{self.name}.{len(self.views) + 1}", self.reader))
            self.begin(0)
        if time.monotonic() > self.until:
            reached = min(records[-1][0] if records else 0 for records in self.reader.records.values())
            self.finish()
            self.begin(self.random.choice((0, reached)))

    def fail(self, error: KafkaError) -> None:
        self.meet(error, "of a consumer")
        if error.code() in LOSSES:
            self.complaints.append(("lost-position", f"{self.name}: {error}"))

    def finish(self) -> None:
        self.views.append(view(f"{self.name}.{len(self.views) + 1}", self.reader))
        try:
            clients.within(30, self.reader.close)
        except TimeoutError:
            # Reads still return after that deadlock if it holds only the client's own threads.
            self.met.append((time.monotonic(), "a deadlock of a consumer"))


def view(name: str, reader: clients.Reader) -> View:
    """What a reader got."""
    read = {place[1]: [(offset, Record.parse(value)) for offset, value in records]
            for place, records in reader.records.items()}
    return View(name, reader.committed, read)


class Watch(Client):
    """Asks for the ends of the partitions."""

    def __init__(self, *place: object):
        super().__init__(*place)  # type: ignore[arg-type]
        self.admin = AdminClient({"bootstrap.servers": self.bootstrap, "log_level": 0})
        self.ends: list[End] = []

    def step(self) -> None:
        asked = time.monotonic()
        try:
            found = clients.ends(self.admin, [(self.topic, partition) for partition in range(self.partitions)], timeout=3)
        except KafkaException as problem:
            self.meet(problem.args[0], "for the ends")
        except TimeoutError:
            # librdkafka can overrun the time-out that it was given.
            self.meet(KafkaError(KafkaError._TIMED_OUT), "for the ends")
        else:
            # A negative offset stands for a leader that the client has not reached.
            self.ends += [End(place[1], asked, offset) for place, offset in found.items() if offset >= 0]
        self.over.wait(0.3)
