"""Rows for Kafka's protocol. The clients are kcat and librdkafka, and only the brokers' time counts."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,import-untyped,no-untyped-call"
import json
import signal
import time
from pathlib import Path
from typing import Any

from confluent_kafka import ConsumerGroupTopicPartitions, Producer, TopicPartition
from confluent_kafka.admin import AclBinding, AclBindingFilter, AdminClient, NewTopic
from lib.certificates import Certificates
from lib.cluster import free_ports
from lib.records import register, request, write

from ...orders import AVRO, Order, as_avro, as_json
from ...survey_table import KAFKA
from .orders import check, from_json
from .trial import INDEXED, PATIENCE, Rows, Trial

ROWS: Rows = Rows()


def admin(trial: Trial, to: str = "") -> Any:
    return AdminClient({"bootstrap.servers": to or trial.address, "log_level": 0})


def commit_offsets(trial: Trial, client: Any) -> dict[str, int]:
    """Gives `count` groups an offset in partition 0, and returns these."""
    offsets: dict[str, int] = {name: trial.chance.randrange(10) for name in trial.names}
    for answers in [client.alter_consumer_group_offsets([ConsumerGroupTopicPartitions(group, [TopicPartition(trial.topic, 0, offset)])])
                    for group, offset in offsets.items()]:
        next(iter(answers.values())).result(PATIENCE)
    return offsets


def stored_offsets(trial: Trial, client: Any) -> dict[str, int]:
    answers: list[Any] = [client.list_consumer_group_offsets([ConsumerGroupTopicPartitions(name)])[name] for name in trial.names]
    return {name: answer.result(PATIENCE).topic_partitions[0].offset for name, answer in zip(trial.names, answers)}


def metric(trial: Trial, name: str) -> float:
    with request(trial.api, "/metrics") as answer:
        return float(answer.read().decode().partition(f"\n{name} ")[2].split()[0])


def await_merge(trial: Trial) -> None:
    trial.until(lambda: trial.api.send("GET", f"/topics/{trial.topic}")[1]["merging"]["lag"] == 0, "the merge")


def with_tls(trial: Trial, protocol: str = "SSL") -> None:
    """Starts a broker whose second listener has TLS. Only the clients that are measured use that one."""
    certificates: Any = Certificates(str(trial.folder))
    address: str = f"127.0.0.1:{next(free_ports(1))}"
    trial.broker = trial.start(f"listeners=PLAINTEXT://127.0.0.1:0,{protocol}://{address}", f"ssl.keystore.location={certificates.broker()}",
                               "sasl.enabled.mechanisms=SCRAM-SHA-512")
    trial.access = {"metadata.broker.list": address, "security.protocol": protocol, "ssl.ca.location": certificates.authority}


def timed_produce(trial: Trial, *words: str) -> None:
    lines: Path = trial.orders.lines
    with trial.timed():
        trial.produce(*words, lines=lines)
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


@ROWS.add(50_000)
def produce_tls(trial: Trial) -> None:
    """the same with TLS, and without gzip"""
    with_tls(trial)
    produce(trial)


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
def produce_validated(trial: Trial) -> None:
    """Avro, whose schema ids and payloads are validated"""
    trial.create("confluent.value.schema.validation=true", "strom.payload.validation=true")
    schema_id: bytes = register(trial.api, f"{trial.topic}-value", AVRO)[1]
    with trial.timed():
        write(trial.api, trial.topic, (schema_id + as_avro(each) for each in trial.orders.all), queue_buffering_max_messages=0)
    check(trial.read(), trial.orders.table)


@ROWS.add(20_000)
def produce_indexed(trial: Trial) -> None:
    """to a topic with an index of keys"""
    trial.create(*INDEXED)
    with trial.timed():
        trial.produce()
        trial.await_index()
    trial.check_keys()


@ROWS.add(50_000, peer=KAFKA)
def consume(trial: Trial) -> None:
    """a group reads six partitions"""
    trial.fill()
    with trial.timed():
        lines: bytes = trial.kcat("-G", trial.topic, "-X", "auto.offset.reset=earliest", "-c", trial.count, trial.topic)
    check(from_json(lines), trial.orders.table)


@ROWS.add(50_000)
def consume_tls(trial: Trial) -> None:
    """the same with TLS"""
    with_tls(trial)
    consume(trial)


@ROWS.add(10, "logins")
def logins(trial: Trial) -> None:
    """each has a handshake of TLS, and SCRAM"""
    with_tls(trial, "SASL_SSL")
    (trial.folder / "password").write_text(password := trial.chance.randbytes(12).hex())
    trial.command("user", "add", "ann", "--password-file", trial.folder / "password")
    trial.create(partitions=1)
    login: dict[str, str] = {"sasl.mechanism": "SCRAM-SHA-512", "sasl.username": "ann", "sasl.password": password}
    with trial.timed():
        for _ in range(trial.count):
            assert trial.topic in AdminClient(trial.access | login).list_topics(timeout=PATIENCE).topics, "the topic is missing"


@ROWS.add(100, "ACLs")
def acls(trial: Trial) -> None:
    """CreateAcls, and DescribeAcls of all"""
    trial.broker = trial.start("authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer", "super.users=User:ANONYMOUS")
    client: Any = admin(trial)
    wanted: list[Any] = [AclBinding("TOPIC", name, "LITERAL", f"User:{trial.chance.randrange(99)}", "*", "READ", "ALLOW") for name in trial.names]
    with trial.timed():
        for answer in client.create_acls(wanted).values():
            answer.result(PATIENCE)
        found: list[Any] = client.describe_acls(AclBindingFilter("ANY", None, "ANY", None, None, "ANY", "ANY")).result(PATIENCE)
    assert sorted(found) == sorted(wanted), "wrong ACLs"


@ROWS.add(20_000)
def restart(trial: Trial) -> None:
    """a start after kill -9"""
    trial.fill()
    with trial.timed():
        trial.pids = [trial.broker.restart(signal.SIGKILL).pid]
    trial.check_records()


@ROWS.add(20_000)
def tier(trial: Trial) -> None:
    """segments of 1 MiB go to the object store, and are read from there"""
    trial.broker = trial.start(f"strom.tier=file://{trial.folder}/bucket", "remote.log.manager.task.interval.ms=100",
                               "log.retention.check.interval.ms=100", "log.initial.task.delay.ms=0")
    trial.create("segment.bytes=1048576", "segment.ms=1", partitions=1)
    trial.produce()
    # One more record closes the last segment.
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
        trial.command("config", "set", "--yes", "--topic", trial.topic, "cleanup.policy=compact")
        trial.until(lambda: trial.api.send("GET", f"/topics/{trial.topic}/records", limit=1)[1]["records"][0]["offset"] == trial.count, "compaction")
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
    assert stored_offsets(trial, client) == offsets, "wrong offsets"


@ROWS.add(100, "topics", KAFKA)
def topics(trial: Trial) -> None:
    """CreateTopics, and the metadata of all"""
    client: Any = admin(trial)
    with trial.timed():
        for answer in client.create_topics([NewTopic(name, 1) for name in trial.names]).values():
            answer.result(PATIENCE)
        trial.until(lambda: set(trial.names) <= set(client.list_topics(timeout=PATIENCE).topics), "the topics")


@ROWS.add(20_000)
def merge(trial: Trial) -> None:
    """a merged table sums the quantities of each product"""
    trial.create("strom.merge=aggregate:sum(quantity)", "strom.keys.partitioner=murmur2")
    (trial.folder / "changes").write_text("".join(f'{each.product}\t{{"quantity":{each.quantity}}}\n' for each in trial.orders.all))
    with trial.timed():
        trial.produce(topic=f"{trial.topic}__in", lines=trial.folder / "changes")
        await_merge(trial)
    rows: list[list[str]] = [line.split("\t") for line in trial.command("get", trial.topic, "--prefix", "").decode().splitlines()]
    sums: Any = trial.orders.table.group_by("product").aggregate([("quantity", "sum")]).sort_by("product")
    assert sorted((key, json.loads(value)["quantity"]) for key, value in rows) == list(zip(*sums.to_pydict().values())), "wrong sums"


@ROWS.add(10_000, "rows")
def merge_expiry(trial: Trial) -> None:
    """all rows of a merged table expire"""
    trial.create("strom.merge=last", "strom.keys.partitioner=murmur2", "strom.merge.expiry.ms=86400000")
    trial.produce(topic=f"{trial.topic}__in")
    await_merge(trial)
    with trial.timed():
        trial.command("config", "set", "--yes", "--topic", trial.topic, "strom.merge.expiry.ms=1000")
        trial.until(lambda: metric(trial, "strom_merge_expired_rows_total") == trial.count, "the expiry")
    assert trial.api.send("GET", f"/topics/{trial.topic}/keys/{trial.orders.all[0].id}")[0] == 404, "a row has stayed"


@ROWS.add(20, "tables")
def merge_idle(trial: Trial) -> None:
    """merged tables get no change for a second"""
    trial.create("strom.merge=last", partitions=1, topics=trial.names)
    producer: Any = Producer({"bootstrap.servers": trial.address})
    for name in trial.names:
        producer.produce(f"{name}__in", '{"n":1}', "k")
    assert producer.flush(PATIENCE) == 0
    del producer
    for name in trial.names:
        trial.until(lambda: trial.api.send("GET", f"/topics/{name}/keys/k")[0] == 200, "the merge")
    with trial.timed(settles=False):
        time.sleep(1)
    assert trial.command("get", trial.names[-1], "k").strip() == b'{"n":1}', "a wrong row"
