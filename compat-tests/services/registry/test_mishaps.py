"""What operators do to `_schemas`: no id is given twice, consumers keep their schemas, and the status tells."""

import json
import shutil
import signal
import tempfile
import urllib.request

from confluent_kafka import Producer
from confluent_kafka.admin import AdminClient, NewPartitions
from lib.cluster import Cluster, until
from lib.commands import strom
from lib.strom import Broker

from .rest import SERVED, address, ask, name_of, partition, refusal, register, schema


def is_reported(broker, text):
    """Whether `strom cluster status` has a problem of the registry with the text."""
    problems = json.loads(strom("cluster", "status", "--json", "-b", broker.bootstrap))["problems"]
    return any(problem.get("kind") == "failingRegistry" and text in json.dumps(problem) for problem in problems)


def test_unclean_election(enter):
    """The new leader has never seen the last id."""
    cluster = enter(Cluster.configured(3, SERVED))
    strom("topic", "create", "_schemas", "--partitions", "1", "--replication-factor", "2",
          "--config", "cleanup.policy=compact", "-b", cluster.bootstrap)
    kept = until(lambda: register(cluster.nodes[0], "kept"), "a registration")
    until(lambda: len(partition(cluster).isrs) == 2, "two replicas")
    behind, ahead = (cluster.node(number) for number in partition(cluster).replicas)
    behind.end()
    lost = until(lambda: register(ahead, "lost"), "a registration")
    ahead.end(signal.SIGKILL)
    behind.start()
    until(lambda: partition(behind).leader < 0, "the end of the leader")
    until(lambda: strom("topic", "elect", "_schemas", "--unclean", "-b", behind.bootstrap), "an election")
    assert until(lambda: register(behind, "new"), "a registration") > lost
    assert name_of(behind, kept) == "kept" and ask(behind, "GET", f"/schemas/ids/{lost}")[0] == 404


def raise_ids(broker):
    line = '{"keytype":"NOOP","subject":":.__GLOBAL:","magic":0}|{"maxId":50000000}\n'
    strom("produce", "_schemas", "--key-separator", "|", "-b", broker.bootstrap, text=line)
    assert register(broker, "new") == 50_000_001


def test_backup(broker_with):
    """The manual's line raises the ids."""
    broker = broker_with(SERVED)
    register(broker, "kept")
    broker.end()
    shutil.copytree(broker.data, f"{broker.home}/backup")
    register(broker.start(), "lost")
    broker.end()
    shutil.rmtree(broker.data)
    shutil.move(f"{broker.home}/backup", broker.data)
    raise_ids(broker.start())


def test_backup_without_schemas(broker_with):
    """The same line may be what creates the topic."""
    broker = broker_with([*SERVED, "num.partitions=3"])
    raise_ids(broker)


def test_changed_settings(broker_with):
    """An unfit topic is read and reported, and the ids of its expired schemas are skipped."""
    broker = broker_with([*SERVED, "log.retention.check.interval.ms=100", "log.initial.task.delay.ms=0"])
    old, admin = register(broker, "old"), AdminClient({"bootstrap.servers": broker.bootstrap, "log_level": 0})

    def change(setting):
        strom("config", "set", "--yes", "--topic", "_schemas", setting, "-b", broker.bootstrap)

    assert "one partition" in str(admin.create_partitions([NewPartitions("_schemas", 2)])["_schemas"].exception(20))
    change("cleanup.policy=delete")
    assert name_of(broker.restart(), old) == "old" and register(broker, "old") == old
    until(lambda: is_reported(broker, "cleanup.policy"), "an alert")
    change("retention.ms=1")
    until(lambda: ask(broker, "GET", f"/schemas/ids/{old}")[0] == 404, "the end of the schema")
    change("cleanup.policy=compact")
    until(lambda: not is_reported(broker, "cleanup.policy"), "the end of the alert")
    assert register(broker.restart(), "new") > old
    change("max.message.bytes=100")
    assert "max.message.bytes" in refusal(broker, "large") and is_reported(broker, "max.message.bytes")
    assert broker.says("has failed a request")
    with urllib.request.urlopen(f"http://{address(broker)}/metrics", timeout=30) as page:
        assert b"\nstrom_registry_failed_requests_total 1\n" in page.read()


def test_many_foreign_schemas(broker_with):
    """A schema keeps the id that another registry gave it, however many come before it."""
    broker = broker_with(SERVED)
    register(broker, "own")
    producer = Producer({"bootstrap.servers": broker.bootstrap})
    for number in range(2, 1001):
        key = {"keytype": "SCHEMA", "subject": f"n{number}", "version": 1, "magic": 1}
        producer.produce("_schemas", key=json.dumps(key), value=json.dumps({"id": number, **schema(f"n{number}")}))
    assert producer.flush(20) == 0
    assert ask(broker, "POST", "/subjects/other/versions", schema("n1000"))[1].get("id") == 1000


def test_too_large_for_catalog():
    """The status says that a restore would lack schemas."""
    with tempfile.TemporaryDirectory(prefix="strom-test-") as folder:
        with Broker([f"strom.tier=file://{folder}", "strom.tier.catalog.interval.ms=1000"]) as broker:
            strom("topic", "create", "_schemas", "--partitions", "1", "--config", "cleanup.policy=compact", "-b", broker.bootstrap)
            producer = Producer({"bootstrap.servers": broker.bootstrap, "compression.type": "zstd"})
            for number in range(150):
                producer.produce("_schemas", key=str(number), value=bytes(900_000))
            assert producer.flush(60) == 0
            until(lambda: is_reported(broker, "catalog"), "an alert")


def test_another_writer_is_reported(broker_with):
    broker = broker_with(SERVED)
    first = register(broker, "first")
    register(broker, "second")
    assert not is_reported(broker, "another program")
    key = {"keytype": "SCHEMA", "subject": "other", "version": 1, "magic": 1}
    value = {"subject": "other", "version": 1, "id": first + 2, "deleted": False, **schema("other")}
    line = "|".join(json.dumps(each, separators=(",", ":")) for each in (key, value))
    strom("produce", "_schemas", "--key-separator", "|", "-b", broker.bootstrap, text=line)
    assert register(broker, "third") == first + 3
    until(lambda: is_reported(broker, "another program"), "the alert")


def test_what_is_not_applied_gets_a_warning(broker_with):
    broker = broker_with(SERVED)
    pattern = {"type": "string", "pattern": "(a"}
    assert "cannot check the pattern" in ask(broker, "POST", "/subjects/t-value/versions", {"schemaType": "JSON", "schema": json.dumps(pattern)})[1]["warning"]
    strom("topic", "create", "t", "--config", "confluent.value.schema.validation=true", "--config", "strom.payload.validation=true", "-b", broker.bootstrap)
    strom("produce", "t", "--schema", "-b", broker.bootstrap, text='"b"')
    assert broker.says("a pattern that Strom cannot check")
    for query, warnings in ("", None), ("?aliases=true", '299 - "Strom ignores aliases=true"'):
        with urllib.request.urlopen(f"http://{address(broker)}/schemas{query}") as answer:
            assert answer.headers["Warning"] == warnings
