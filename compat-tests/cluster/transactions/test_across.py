"""Transactions whose coordinator, partitions and group are on different brokers, while one broker is killed.

Each producer writes a record to every partition and commits an offset, and aborts every second transaction.
Checked: a reader of committed records gets to the end of each partition, and sees the records of the committed
transactions there, each once, and no others; the committed offset of each group is that of its last committed
transaction.
"""
import signal
import time
from concurrent.futures import ThreadPoolExecutor, TimeoutError

import pytest
from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from lib.clients import PATIENCE, Reader, insist, stable_ends, within
from lib.cluster import until

pytestmark = pytest.mark.smoke

TOPIC, PARTITIONS, PRODUCERS = "across", 6, 6
# The transactions of each producer before the kill, and again during it.
ROUNDS = 6
PLACES = [(TOPIC, partition) for partition in range(PARTITIONS)]


class Writer:
    """A transactional id with a group of its own, and what it has committed."""

    def __init__(self, bootstrap, number):
        self.number, self.committed, self.attempts = number, [], 0
        self.bootstrap, self.replaced = bootstrap, 0
        self.consumer = Consumer({"bootstrap.servers": bootstrap, "group.id": f"across-{number}", "log_level": 0})
        self.new_producer()

    def new_producer(self):
        """This aborts the transaction of the one before."""
        self.producer = Producer({
            "bootstrap.servers": self.bootstrap, "transactional.id": f"across-{self.number}", "log_level": 0, "linger.ms": 0,
            "transaction.timeout.ms": int(PATIENCE) * 1000})
        insist(self.producer.init_transactions, PATIENCE)

    def transact(self, commits):
        """One transaction; where the client asks for an abort, it is begun anew."""
        while True:
            self.attempts += 1
            attempt = self.attempts
            try:
                self.producer.begin_transaction()
                for partition in range(PARTITIONS):
                    self.producer.produce(TOPIC, b"%d:%d" % (self.number, attempt), partition=partition)
                place = TopicPartition(TOPIC, self.number % PARTITIONS, attempt)
                group = self.consumer.consumer_group_metadata()
                within(10, insist, self.producer.send_offsets_to_transaction, [place], group, PATIENCE)
                if commits:
                    insist(self.producer.commit_transaction, PATIENCE)
                    self.committed.append(attempt)
                else:
                    self.producer.flush(PATIENCE)
                    insist(self.producer.abort_transaction, PATIENCE)
                return
            except TimeoutError:
                self.replaced += 1
                assert self.replaced < 2, "new producers cannot send offsets either"
                self.new_producer()
            except KafkaException as problem:
                if not problem.args[0].txn_requires_abort():
                    raise
                insist(self.producer.abort_transaction, PATIENCE)

    def run(self, rounds):
        for number in range(rounds):
            self.transact(commits=number % 2 == 0)

    def committed_offset(self):
        place = TopicPartition(TOPIC, self.number % PARTITIONS)
        return self.consumer.committed([place], 10)[0].offset


def check(cluster, writers):
    admin = AdminClient({"bootstrap.servers": cluster.bootstrap, "log_level": 0})
    high = until(lambda: stable_ends(admin, PLACES), "no transaction is open")
    expected = sorted(b"%d:%d" % (writer.number, attempt) for writer in writers for attempt in writer.committed)
    reader = Reader(cluster.bootstrap, PLACES)
    assert reader.read_to(high, PATIENCE), f"the reader hangs; the ends are {high}"
    reader.close()
    for place, records in reader.records.items():
        seen = sorted(value for _, value in records)
        assert seen == expected, f"partition {place[1]}: {len(seen)} records instead of {len(expected)}"
    for writer in writers:
        found = until(writer.committed_offset, f"the offset of group {writer.number}")
        assert found == writer.committed[-1], f"group {writer.number}: {found} instead of {writer.committed[-1]}"


def test_transactions_across_brokers(cluster_of, request):
    cluster = cluster_of(3)
    admin = AdminClient({"bootstrap.servers": cluster.bootstrap, "log_level": 0})
    admin.create_topics([NewTopic(TOPIC, PARTITIONS, 1)])[TOPIC].result(30)
    partitions = until(lambda: admin.list_topics(TOPIC, 10).topics[TOPIC].partitions, "the asked broker knows the topic")
    leaders = {p.leader for p in partitions.values()}
    assert len(leaders) == 3, f"all partitions are on {leaders}"
    with ThreadPoolExecutor(PRODUCERS) as pool:
        writers = list(pool.map(lambda number: Writer(cluster.bootstrap, number), range(PRODUCERS)))
        for writer in writers:
            request.addfinalizer(writer.consumer.close)
        list(pool.map(lambda writer: writer.run(ROUNDS), writers))
        check(cluster, writers)
        work = [pool.submit(writer.run, ROUNDS) for writer in writers]
        time.sleep(0.05)
        cluster.nodes[-1].restart(signal.SIGKILL)
        for each in work:
            each.result()
    check(cluster, writers)
