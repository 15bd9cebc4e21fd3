"""Writing tables: rows, the placement of keys, definitions, and plain JSON whose shape changes."""

import contextlib
import re
import shlex
import tempfile

from confluent_kafka import Consumer, Producer, TopicPartition

from .commands import run
from .rows import read, tuples


def consumed(broker, topic):
    """The committed records of all partitions, as librdkafka reads them."""
    settings = {"bootstrap.servers": broker.bootstrap, "group.id": "g", "enable.partition.eof": True, "enable.auto.commit": False, "fetch.wait.max.ms": 10, "log_level": 0}
    with contextlib.closing(Consumer(settings)) as consumer:
        unread = set(consumer.list_topics(topic, 60).topics[topic].partitions)
        consumer.assign([TopicPartition(topic, each, -2) for each in unread])
        found = []
        while unread:
            record = consumer.poll(60)
            if record.error():
                unread.discard(record.partition())
            else:
                found.append(record)
        return found


def current(broker, topic):
    """The records that compaction would leave: the last of each key's bytes in each partition, without tombstones."""
    last = {(record.partition(), record.key()): record for record in consumed(broker, topic)}
    return [record for record in last.values() if record.value() is not None]


def follow(api, text, topic):
    """Runs the commands that a message suggests, and returns what they print. FILE is the schema that `schema infer` proposes."""
    commands = re.findall(r"`strom ([^`]+)`", text)
    assert commands, text
    printed = ""
    for command in commands:
        words = shlex.split(command.replace("${STROM_REGISTRY:?}", api.url))
        if words[:2] == ["schema", "infer"]:
            printed += adopt_schema(api, topic)
        else:
            done = run(*words, code=0, environment={"STROM_BOOTSTRAP": api.broker.bootstrap, "STROM_REGISTRY": api.url}, seconds=120)
            printed += done.stdout + done.stderr
    return printed


def adopt_schema(api, topic, *options):
    """Runs `strom schema infer`, and the commands that it suggests; returns what they all print."""
    proposal = run(api.broker, "schema", "infer", topic, "--registry", api.url, *options, code=0)
    with tempfile.NamedTemporaryFile("w") as file:
        file.write(proposal.stdout)
        file.flush()
        return proposal.stderr + follow(api, proposal.stderr.replace(" FILE ", f" {file.name} "), topic)


def change(api, topic, *rows, status=200, **more):
    return api.post(f"/topics/{topic}/rows", {"rows": list(rows)} | more, status)


def positions(api, topic, key):
    """The partition and the offset of each current row, by the value of the column `key`."""
    return {own: {"partition": partition, "offset": offset} for own, partition, offset in tuples(read(api, topic, key, "__partition", "__offset"))}


@contextlib.contextmanager
def open_transaction(api, topic, records, **settings):
    """A transaction that has written these arguments of `produce`, and is aborted in the end."""
    producer = Producer({"bootstrap.servers": api.broker.bootstrap, "transactional.id": f"open-{topic}", "transaction.timeout.ms": 600000, "log_level": 0} | settings)
    producer.init_transactions(60)
    producer.begin_transaction()
    for record in records:
        producer.produce(topic, **record)
    producer.flush(60)
    yield
    producer.abort_transaction(60)
