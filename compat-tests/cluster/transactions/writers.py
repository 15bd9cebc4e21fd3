"""Producers of librdkafka that commit and abort at random, and remember what a read_committed consumer must get."""

import collections
import random
import threading
import time
from dataclasses import dataclass
from enum import Enum

from confluent_kafka import KafkaException, Producer
from lib.clients import insist

#: How long one call of the client may block, and how long it is repeated.
CALL_SECONDS: float = 10.0
REPEAT_SECONDS: float = 300.0


class Outcome(Enum):
    COMMITTED = "committed"
    ABORTED = "aborted"
    #: The producer has failed for good during the commit.
    UNKNOWN = "unknown"


@dataclass
class Transaction:
    #: The partition and the value of each record, in the order in which they are sent.
    records: list[tuple[int, bytes]]
    outcome: Outcome = Outcome.ABORTED


class Writer:
    """One transactional id. A value is "ID TRANSACTION RECORD"."""

    def __init__(self, bootstrap: str, topic: str, partitions: int, name: str, seed: int) -> None:
        self.bootstrap, self.topic, self.partitions, self.name = bootstrap, topic, partitions, name
        self.chance: random.Random = random.Random(f"{seed} {name}")
        self.ended: list[Transaction] = []
        #: How often each error has ended a transaction.
        self.errors: collections.Counter[str] = collections.Counter()

    def run(self, over: threading.Event) -> None:
        producer: Producer = self.new_producer()
        while not over.is_set():
            transaction: Transaction = self.plan()
            try:
                self.transact(producer, transaction)
            except KafkaException as problem:
                if not problem.args[0].fatal():
                    raise
                self.errors[f"fatal {problem.args[0].name()}"] += 1
                producer = self.new_producer()
            self.ended.append(transaction)

    def new_producer(self) -> Producer:
        """This ends the transaction of the one before."""
        producer: Producer = Producer({
            "bootstrap.servers": self.bootstrap, "transactional.id": self.name, "linger.ms": 0, "log_level": 0,
            "retry.backoff.ms": 20, "reconnect.backoff.max.ms": 500})
        insist(producer.init_transactions, CALL_SECONDS, seconds=REPEAT_SECONDS)
        return producer

    def plan(self) -> Transaction:
        """Records for a few partitions, so that some of those get several batches."""
        partitions: list[int] = self.chance.sample(range(self.partitions), self.chance.randint(1, 3))
        chosen: list[int] = self.chance.choices(partitions, k=self.chance.randint(1, 6))
        prefix: str = f"{self.name} {len(self.ended)}"
        return Transaction([(partition, f"{prefix} {index}".encode()) for index, partition in enumerate(chosen)])

    def transact(self, producer: Producer, transaction: Transaction) -> None:
        end: str = self.chance.choice(["commit", "commit", "flush and abort", "abort"])
        pauses: list[float] = [self.chance.choice([0, 0.005, 0.05]) for _ in transaction.records]
        try:
            producer.begin_transaction()
            for (partition, value), pause in zip(transaction.records, pauses):
                producer.produce(self.topic, value, partition=partition)
                time.sleep(pause)
            if end == "commit":
                transaction.outcome = Outcome.UNKNOWN
                insist(producer.commit_transaction, CALL_SECONDS, seconds=REPEAT_SECONDS)
                transaction.outcome = Outcome.COMMITTED
                return
            if end == "flush and abort":
                producer.flush(CALL_SECONDS)
        except KafkaException as problem:
            if problem.args[0].fatal():
                raise
            # After an error, `produce` gives only one of these two codes. The abort then tells whether it was fatal.
            if not problem.args[0].txn_requires_abort() and problem.args[0].name() not in ("_STATE", "_FATAL"):
                raise
            self.errors[problem.args[0].name()] += 1
            transaction.outcome = Outcome.ABORTED
        insist(producer.abort_transaction, CALL_SECONDS, seconds=REPEAT_SECONDS)
