"""Rows for Kafka's protocol. The clients are kcat and librdkafka, and only the brokers' time counts."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,import-untyped,no-untyped-call"
import collections
import json
import time
from typing import Any

import pyarrow.compute
from confluent_kafka import ConsumerGroupTopicPartitions, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewTopic
from lib.records import request

from ...orders import Order, as_json
from ...survey_table import KAFKA
from .orders import check
from .trial import INDEXED, PATIENCE, Rows, Trial, from_json

ROWS: Rows = Rows()


def admin(trial: Trial) -> Any:
    return AdminClient({"bootstrap.servers": trial.address})


def commit_offsets(trial: Trial, client: Any) -> dict[str, int]:
    """Gives `count` groups an offset in partition 0, and returns these."""
    offsets: dict[str, int] = {f"{trial.topic}-{number}": trial.chance.randrange(10) for number in range(trial.count)}
    for answers in [client.alter_consumer_group_offsets([ConsumerGroupTopicPartitions(group, [TopicPartition(trial.topic, 0, offset)])])
                    for group, offset in offsets.items()]:
        next(iter(answers.values())).result(PATIENCE)
    return offsets


def metric(trial: Trial, name: str) -> float:
    with request(trial.api, "/metrics") as answer:
        return float(answer.read().decode().partition(f"\n{name} ")[2].split()[0])


def timed_produce(trial: Trial, *words: str) -> None:
    assert trial.orders.lines
    with trial.timed():
        trial.produce(*words)
    trial.check_records()


@ROWS.add(50_000, peer=KAFKA)
def produce(trial: Trial) -> None:
    """JSON with keys, to six partitions"""
    trial.create()
    timed_produce(trial)


@ROWS.add(20_000, peer=KAFKA)
def produce_gzip(trial: Trial) -> None:
    """the same with gzip"""
    trial.create()
    timed_produce(trial, "-z", "gzip")


@ROWS.add(20_000)
def produce_replicated(trial: Trial) -> None:
    """to three brokers"""
    trial.broker = trial.start("default.replication.factor=3", count=3)
    trial.create()
    timed_produce(trial)


@ROWS.add(20_000)
def produce_diskless(trial: Trial) -> None:
    """to a diskless topic"""
    trial.broker = trial.start(f"strom.tier=file://{trial.folder}/bucket")
    trial.create("diskless.enable=true")
    timed_produce(trial)


@ROWS.add(20_000)
def produce_table(trial: Trial) -> None:
    """to a created table, which checks each record"""
    columns: list[dict[str, str]] = [
        {"name": name, "type": kind} for name, kind in zip(Order._fields, "long string string int double string string long".split())]
    trial.api.put(f"/topics/{trial.topic}/table", {"columns": columns, "format": "plain-json"}, 201)
    timed_produce(trial)


@ROWS.add(20_000)
def produce_indexed(trial: Trial) -> None:
    """to a topic with an index of keys"""
    trial.create(*INDEXED)
    with trial.timed():
        trial.produce()
        trial.await_index()
    assert trial.command("get", trial.topic, trial.orders.all[-1].id).strip() == as_json(trial.orders.all[-1]), "a wrong record"


@ROWS.add(50_000, peer=KAFKA)
def consume(trial: Trial) -> None:
    """a group reads six partitions"""
    trial.fill()
    with trial.timed():
        lines: bytes = trial.kcat("-G", trial.topic, "-X", "auto.offset.reset=earliest", "-c", trial.count, trial.topic)
    check(from_json(lines), trial.orders.table)


@ROWS.add(20_000)
def tier(trial: Trial) -> None:
    """segments of 1 MiB go to the object store, and are read from there"""
    trial.broker = trial.start(f"strom.tier=file://{trial.folder}/bucket", "remote.log.manager.task.interval.ms=100",
                               "log.retention.check.interval.ms=100", "log.initial.task.delay.ms=0")
    trial.create("segment.bytes=1048576", "segment.ms=1", partitions=1)
    trial.produce()
    trial.command("produce", trial.topic, "--whole", "--file", "/dev/null")
    with trial.timed():
        trial.command("config", "set", "--topic", trial.topic, "remote.storage.enable=true", "local.retention.ms=1")
        trial.until(lambda: int(trial.command("tier", "status").split()[-3]) >= trial.count, "the uploads")
        lines: bytes = trial.kcat("-C", "-t", trial.topic, "-c", trial.count)
    check(from_json(lines), trial.orders.table)


@ROWS.add(20_000)
def compaction(trial: Trial) -> None:
    """of a log that has each key twice"""
    trial.broker = trial.start("log.cleaner.backoff.ms=100")
    trial.fill("segment.ms=1", "min.cleanable.dirty.ratio=0", partitions=1)
    trial.produce()
    trial.command("produce", trial.topic, "--whole", "--key", "last", "--file", "/dev/null")
    with trial.timed():
        trial.command("config", "set", "--topic", trial.topic, "cleanup.policy=compact")
        trial.until(lambda: int(trial.command("consume", trial.topic, "--count", 1, "--format", "%o")) == trial.count, "compaction")
    check(from_json(trial.command("consume", trial.topic, "--count", trial.count)), trial.orders.table)


@ROWS.add(20, "transactions", KAFKA)
def transactions(trial: Trial) -> None:
    """of ten orders each"""
    trial.create()
    trial.orders = trial.orders._replace(total=10 * trial.count)
    producer: Any = Producer({"bootstrap.servers": trial.address, "transactional.id": trial.topic, "log_level": 0})
    producer.init_transactions(PATIENCE)
    producer.list_topics(trial.topic, PATIENCE)
    with trial.timed():
        for first in range(0, trial.orders.total, 10):
            producer.begin_transaction()
            for each in trial.orders.all[first:first + 10]:
                producer.produce(trial.topic, as_json(each), str(each.id))
            producer.commit_transaction(PATIENCE)
    trial.check_records()


@ROWS.add(100, "groups", KAFKA)
def commits(trial: Trial) -> None:
    """each group commits an offset"""
    trial.create()
    client: Any = admin(trial)
    with trial.timed():
        offsets: dict[str, int] = commit_offsets(trial, client)
    group: str = trial.chance.choice(list(offsets))
    stored: Any = client.list_consumer_group_offsets([ConsumerGroupTopicPartitions(group)])[group].result(PATIENCE)
    assert stored.topic_partitions[0].offset == offsets[group], "a wrong offset"


@ROWS.add(100, "topics", KAFKA)
def topics(trial: Trial) -> None:
    """CreateTopics, and the metadata of all"""
    client: Any = admin(trial)
    names: set[str] = {f"{trial.topic}-{number}" for number in range(trial.count)}
    with trial.timed():
        for answer in client.create_topics([NewTopic(name, 1) for name in sorted(names)]).values():
            answer.result(PATIENCE)
        trial.until(lambda: names <= set(client.list_topics(timeout=PATIENCE).topics), "the topics")


@ROWS.add(20_000)
def merge(trial: Trial) -> None:
    """a merged table sums the quantities of each product"""
    trial.create("strom.merge=aggregate:sum(quantity)", "strom.keys.partitioner=murmur2")
    (trial.folder / "changes").write_text("".join(f'{each.product}\t{{"quantity":{each.quantity}}}\n' for each in trial.orders.all))
    with trial.timed():
        trial.produce(topic=f"{trial.topic}__in", lines=trial.folder / "changes")
        trial.until(lambda: trial.api.send("GET", f"/topics/{trial.topic}")[1]["merging"]["lag"] == 0, "the merge")
    sums: collections.Counter[str] = collections.Counter()
    for line in trial.command("get", trial.topic, "--prefix", "").decode().splitlines():
        sums[line.partition("\t")[0]] = json.loads(line.partition("\t")[2])["quantity"]
    assert sums.total() == pyarrow.compute.sum(trial.orders.table["quantity"]).as_py(), "wrong sums"


@ROWS.add(10_000, "rows")
def merge_expiry(trial: Trial) -> None:
    """all rows of a merged table expire"""
    trial.create("strom.merge=last", "strom.keys.partitioner=murmur2", "strom.merge.expiry.ms=86400000")
    trial.produce(topic=f"{trial.topic}__in")
    trial.until(lambda: trial.api.send("GET", f"/topics/{trial.topic}")[1]["merging"]["lag"] == 0, "the merge")
    with trial.timed():
        trial.command("config", "set", "--topic", trial.topic, "strom.merge.expiry.ms=1000")
        trial.until(lambda: metric(trial, "strom_merge_expired_rows_total") == trial.count, "the expiry")
    assert trial.api.send("GET", f"/topics/{trial.topic}/keys/{trial.orders.all[0].id}")[0] == 404, "a row has stayed"


@ROWS.add(20, "tables")
def merge_idle(trial: Trial) -> None:
    """merged tables get no change for a second"""
    names: list[str] = [f"{trial.topic}-{number}" for number in range(trial.count)]
    trial.create("strom.merge=last", partitions=1, topics=names)
    producer: Any = Producer({"bootstrap.servers": trial.address})
    for name in names:
        producer.produce(f"{name}__in", '{"n":1}', "k")
    assert producer.flush(PATIENCE) == 0
    del producer
    for name in names:
        trial.until(lambda: trial.api.send("GET", f"/topics/{name}/keys/k")[0] == 200, "the merge")
    with trial.timed(settles=False):
        time.sleep(1)
    assert trial.command("get", names[-1], "k").strip() == b'{"n":1}', "a wrong row"
