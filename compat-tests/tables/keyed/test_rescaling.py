"""`strom topic rescale`, with producers and consumers that know nothing of it."""

import contextlib
import json
import random
import signal
import socket
import struct
import subprocess
import threading
from pathlib import Path
from types import SimpleNamespace

import pytest
from confluent_kafka import AcknowledgeType, Consumer, Producer, TopicPartition
from lib.api import Api
from lib.cluster import until
from lib.commands import run, said, strom
from lib.crew import Crew
from lib.keyed import rows, write_as_java
from lib.records import create, served, stored, write
from lib.rows import EAGER
from lib.strom import binary

from tables.engines.shells import brokers

from .model import KeyedTopic

HASHED = ("cleanup.policy=compact", "strom.keys.partitioner=murmur2")


def rescale(api, topic, count, *options):
    return json.loads(strom(api.broker, "topic", "rescale", topic, "--partitions", str(count), "--registry", api.url, "--json", *options, seconds=180))


def producer_of(api, **settings):
    return Producer({"bootstrap.servers": api.broker.bootstrap, "partitioner": "murmur2_random", "enable.idempotence": True, "log_level": 0} | settings)


def fill(api, topic, count, value="old"):
    write_as_java(api, topic, [{"key": f"key {n}", "value": value} for n in range(count)])


def grow(topic, restart):
    """The model knows a key's row only by its last write, as a reader does after a rescaling."""
    def write_and_check(count):
        topic.write_at_random(count, 0)
        topic.write_at_random(10, 0, aborts=True)
        topic.last = {(None, k): (0, n) for k, n in topic.newest.items()}
        topic.check()

    topic.configure({"strom.keys.partitioner": "murmur2"})
    write_and_check(100)
    for count in 4, 12:
        rescale(topic.api, topic.name, count, "--no-wait")
        restart()
        assert rescale(topic.api, topic.name, count)["partitions"] == count
        topic.check()
        write_and_check(15)
    if "strom.lake" in topic.settings:
        strom(topic.api.broker, "lake", "verify", topic.name)
    topic.configure({"delete.retention.ms": "0"})
    topic.forget_history()
    topic.check()


@pytest.mark.parametrize("settings", ["compacted", "indexed", "changes"])
def test_every_reader_gives_each_key_once_after_two_rescalings_and_kills(api, seed, settings):
    def restart():
        api.broker.end()
        api.broker.start()

    grow(KeyedTopic(api, f"grown_{settings}", settings, "avro", 2, random.Random(seed)), restart)


@pytest.mark.long
@pytest.mark.parametrize("settings", ["compacted", "indexed", "changes"])
def test_it_also_does_on_three_brokers(seed, settings):
    with brokers(3) as cluster:
        dice = random.Random(seed)

        def restart():
            (node := dice.choice(cluster.nodes)).end()
            node.start()

        grow(KeyedTopic(Api(cluster.nodes[0]), "grown", settings, "avro", 2, dice), restart)


def test_a_diskless_topic_is_rescaled(tmp_path):
    with served(*EAGER, f"strom.tier=file://{tmp_path}") as api:
        create(api, "diskless", 1, *HASHED, "diskless.enable=true")
        fill(api, "diskless", 50)
        rescale(api, "diskless", 3)
        fill(api, "diskless", 20, "new")
        api.broker.restart()
        assert until(lambda: rows(api, "diskless", "__value"), "the rows") == ([(b"new",)] * 20 + [(b"old",)] * 30, "")


def test_a_producer_that_goes_on_loses_nothing_and_readers_see_each_key_once_meanwhile(api):
    create(api, "busy", 2, *HASHED)
    fill(api, "busy", 200, "0")
    producer, acknowledged, is_over = producer_of(api), {}, threading.Event()

    def produce():
        number = 0
        while not is_over.is_set():
            number += 1
            for n in range(200):
                producer.produce("busy", key=f"key {n}", value=str(number), on_delivery=lambda error, sent: error or acknowledged.update({sent.key(): sent.value()}))
            producer.flush(60)

    (thread := threading.Thread(target=produce)).start()
    try:
        rescale(api, "busy", 6, "--no-wait")
        while len(api.get("/topics/busy")["partitions"]) < 6:
            with contextlib.suppress(Exception):
                found = None
                found = rows(api, "busy", "__key")[0]
            assert found is None or len(found) == len(set(found)) == 200
        until(lambda: all(each["end"] > 200 + max(api.get("/topics/busy/table")["rescalings"][0]["endOffsets"]) for each in api.get("/topics/busy")["partitions"]), "records in the new places")
    finally:
        is_over.set()
        thread.join()
    assert rows(api, "busy", "__key", "__value") == (sorted(acknowledged.items(), key=repr), "")


def test_a_group_that_begins_at_the_end_skips_nothing(api):
    create(api, "followed", 1, *HASHED)
    fill(api, "followed", 40, "read")
    settings = {"bootstrap.servers": api.broker.bootstrap, "group.id": "followers", "auto.offset.reset": "latest"}
    with contextlib.closing(Consumer(settings)) as consumer:
        consumer.commit(offsets=[TopicPartition("followed", 0, 40)], asynchronous=False)
    fill(api, "followed", 40, "before")
    rescale(api, "followed", 3)
    fill(api, "followed", 40, "after")
    assert api.get("/groups/followers")["lag"] == 3 * 40 + 40
    seen = set()
    with contextlib.closing(Consumer(settings)) as consumer:
        consumer.subscribe(["followed"])
        until(lambda: seen.update((each.key(), each.value()) for each in consumer.consume(100, 0.1)) or len(seen) >= 80, "all records")
    assert seen == {(f"key {n}".encode(), value) for n in range(40) for value in (b"before", b"after")}


def test_a_share_group_skips_nothing_either(api):
    create(api, "queue", 1, *HASHED)
    strom(api.broker, "config", "set", "--group", "workers", "share.auto.offset.reset=earliest")
    queue = SimpleNamespace(to=api.broker.bootstrap, group="workers", topic="queue")
    fill(api, "queue", 20, "done")
    with Crew(queue) as crew:
        crew.await_accepted(20)
    fill(api, "queue", 20, "before")
    rescale(api, "queue", 2)
    wanted = {(f"key {n}".encode(), b"before") for n in range(20)}
    with Crew(queue, work=lambda _: AcknowledgeType.REJECT) as crew:
        until(lambda: any(each.partition() == 1 for each in crew.messages) and {(each.key(), each.value()) for each in crew.messages} == wanted, "the records", 60)


def test_a_key_that_has_left_is_refused_even_as_a_tombstone_and_an_old_plan_is_gone(api):
    create(api, "left", 1, *HASHED)
    fill(api, "left", 20)
    plan = api.get("/topics/left/table")["topicId"]
    rescale(api, "left", 2)
    moved = next(key for partition, key in rows(api, "left", "__partition", "__key")[0] if partition == 1)
    for value in "late", None:
        with pytest.raises(AssertionError, match="INVALID_RECORD"):
            write(api, "left", [{"key": moved, "value": value, "partition": 0}])
    assert rows(api, "left", "__value")[0] == [(b"old",)] * 20
    assert "rescaled to 2" in api.get("/topics/left/partitions/0/rows", status=410, topicId=plan)["message"]


def test_an_open_transaction_puts_the_switch_off_and_the_rescaling_can_be_cancelled(api):
    create(api, "held", 1, *HASHED)
    producer = producer_of(api, **{"transactional.id": "holder"})
    producer.init_transactions(60)
    producer.begin_transaction()
    for n in range(20):
        producer.produce("held", key=f"key {n}", value="v")
    producer.flush(60)
    for count in 2, 3:
        rescale(api, "held", count, "--no-wait")
        until(lambda: "waiting for open transactions" in strom(api.broker, "topic", "describe", "held"), "the wait")
        assert len(api.get("/topics/held")["partitions"]) == 1
        if count == 2:
            assert "cancelled; it has 1 partition" in strom(api.broker, "topic", "rescale", "held", "--cancel")
    producer.commit_transaction(60)
    assert rescale(api, "held", 3)["partitions"] == 3
    assert len(found := rows(api, "held", "__partition")[0]) == 20 and len(set(found)) == 3


def test_a_misplaced_key_in_an_open_transaction_and_a_group_without_offsets_prevent_it(api):
    create(api, "unsure", 2, HASHED[0])
    producer = producer_of(api, **{"transactional.id": "unsure"})
    producer.init_transactions(60)
    producer.begin_transaction()
    for n in range(20):
        producer.produce("unsure", key=f"key {n}", value="v", partition=0)
    producer.flush(60)
    strom(api.broker, "topic", "alter", "unsure", "--config", HASHED[1])
    command = (api.broker, "topic", "rescale", "unsure", "--partitions", "4", "--dry-run")
    assert "an open transaction" in said(*command, succeeds=False)
    producer.abort_transaction(60)
    with contextlib.closing(Consumer({"bootstrap.servers": api.broker.bootstrap, "group.id": "idle"})) as consumer:
        consumer.subscribe(["unsure"])
        until(lambda: consumer.poll(0.1) or consumer.assignment(), "an assignment")
        assert "group idle reads" in said(*command, succeeds=False)
        said(*command, "--force")


def test_the_command_that_produces_goes_on_behind_the_switch(api):
    create(api, "piped", 2, *HASHED)
    with subprocess.Popen([binary(), "produce", "piped", "-K", ":", "-b", api.broker.bootstrap], stdin=subprocess.PIPE, text=True) as process:
        for value in "old", "new":
            print(*(f"key {n}:{value}" for n in range(50)), sep="\n", file=process.stdin, flush=True)
            until(lambda value=value: rows(api, "piped", "__value")[0] == [(value.encode(),)] * 50, "the rows")
            rescale(api, "piped", 6)
    assert process.returncode == 0


def test_it_fails_if_a_key_has_left_the_partition_that_was_asked_for(api):
    create(api, "aimed", 1, *HASHED)
    command = [binary(), "produce", "aimed", "-K", ":", "--partition", "0", "-b", api.broker.bootstrap]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as process:
        print("key:old", file=process.stdin, flush=True)
        until(lambda: rows(api, "aimed", "__value")[0], "the row")
        rescale(api, "aimed", 6)
        _, complaint = process.communicate("".join(f"key {n}:new\n" for n in range(20)), 120)
    assert process.returncode == 1 and "INVALID_RECORD" in complaint


def test_a_quiet_parent_loses_its_leftovers_within_the_lag_of_compaction(api):
    create(api, "quiet", 1, *HASHED, "max.compaction.lag.ms=200")
    fill(api, "quiet", 40)
    until(lambda: api.get("/topics/quiet/table")["partitions"][0]["compactedOffset"] >= 40, "the first compaction")
    rescale(api, "quiet", 2, "--keep-moved-records")
    own = sum(partition == 0 for (partition,) in rows(api, "quiet", "__partition")[0])
    until(lambda: len(stored(api, "quiet")) == own < 40, "the removal")


def test_the_tier_has_of_a_child_what_it_had_of_its_parent(tmp_path):
    with served(f"strom.tier=file://{tmp_path}", "remote.log.manager.task.interval.ms=100", "log.retention.check.interval.ms=200", "log.initial.task.delay.ms=0") as api:
        def tiered():
            return [each["waitingRecords"] for each in json.loads(strom(api.broker, "tier", "status", "tiered", "--json"))]

        create(api, "tiered", 1, *HASHED, "remote.storage.enable=true", "local.retention.ms=100")
        fill(api, "tiered", 40)
        until(lambda: tiered() == [0], "the upload", 60)
        api.patch("/topics/tiered/configs", {"configs": {"local.retention.ms": None}})
        rescale(api, "tiered", 2)
        assert tiered() == [0, 0]


def test_a_child_that_has_lost_its_copies_gives_their_offsets_to_no_record():
    with served() as api:
        create(api, "cut", 1, *HASHED)
        fill(api, "cut", 40)
        rescale(api, "cut", 2)
        api.broker.end(signal.SIGTERM)
        for path in Path(api.broker.data, "cut-1").glob("*.log"):
            path.write_bytes(b"damaged")
        strom("log", "truncate", "cut:1", "--data-dir", api.broker.data)
        api.broker.start()
        fill(api, "cut", 40, "new")
        assert min(rows(api, "cut", "__offset")[0]) == (40,)


def test_children_leave_a_broker_that_is_decommissioned():
    with brokers(1) as cluster:
        api, leaving = Api(cluster.nodes[0]), cluster.join()
        create(api, "moved", 1, *HASHED)
        producer = producer_of(api, **{"transactional.id": "holder"})
        producer.init_transactions(60)
        producer.begin_transaction()
        producer.produce("moved", key="k", value="v")
        producer.flush(60)
        rescale(api, "moved", 6, "--no-wait")
        strom(api.broker, "cluster", "decommission", str(leaving.node), seconds=120)
        producer.commit_transaction(60)
        rescale(api, "moved", 6)
        assert [each["replicas"] for each in api.get("/topics/moved")["partitions"]] == [[1]] * 6


def test_a_dry_run_changes_nothing_and_what_cannot_work_is_refused(api):
    create(api, "planned", 2, *HASHED)
    fill(api, "planned", 100)
    assert rescale(api, "planned", 8, "--dry-run")["copiedRecords"] == 75 and "rescaling" not in api.get("/topics/planned")
    create(api, "guessed", 2, HASHED[0])
    create(api, "expiring", 2, HASHED[1])
    create(api, "misplaced", 2, HASHED[0])
    write(api, "misplaced", [{"key": f"key {n}", "value": "v", "partition": 0} for n in range(20)])
    run(api.broker, "topic", "alter", "misplaced", "--config", HASHED[1], code=0)
    for words, command in [
        ("another multiple", "rescale planned --partitions 3"), ("strom.keys.partitioner", "rescale guessed --partitions 4"),
        ("cleanup.policy=compact", "rescale expiring --partitions 4"), ("repair-keys", "rescale misplaced --partitions 4"),
        ("not being rescaled", "rescale planned --cancel"), ("topic rescale", "alter planned --partitions 4"),
    ]:
        assert words in said(api.broker, "topic", *command.split(), succeeds=False), command


def test_a_rescaling_counts_against_the_quota_for_partitions():
    with served() as api:
        for name in "first", "second":
            create(api, name, 1, *HASHED)
        api.patch("/quotas", {"entity": {"user": None}, "quotas": {"controller_mutation_rate": 0.001}})
        rescale(api, "first", 4)
        assert "quota" in strom(api.broker, "topic", "rescale", "second", "--partitions", "2", "--registry", api.url, "--timeout", "1s", code=1)


def test_the_brokers_do_not_switch_while_a_key_is_misplaced(api):
    """The request is sent without the command, which would refuse by itself."""
    create(api, "astray", 2, HASHED[0])
    write(api, "astray", [{"key": f"key {n}", "value": "old", "partition": 0} for n in range(20)])
    strom(api.broker, "topic", "alter", "astray", "--config", HASHED[1])
    header = struct.pack(">hhihb", 10075, 0, 1, -1, 0)
    request = header + b"\x07astray" + bytes(16) + struct.pack(">bi?bb", 1, 4, False, 1, 0)
    host, port = api.broker.bootstrap.rsplit(":", 1)
    with socket.create_connection((host, int(port))) as connection:
        connection.sendall(struct.pack(">i", len(request)) + request)
        assert connection.recv(4)
    until(lambda: "that murmur2 puts into another partition" in strom(api.broker, "topic", "describe", "astray"), "the refusal")
    assert len(api.get("/topics/astray")["partitions"]) == 2
    strom(api.broker, "topic", "repair-keys", "astray", "--registry", api.url)
    until(lambda: len(api.get("/topics/astray")["partitions"]) == 4, "the switch", 60)
    assert rows(api, "astray", "__value")[0] == [(b"old",)] * 20


def test_a_rescaled_topic_that_loses_compaction_warns(api):
    create(api, "loose", 1, *HASHED)
    rescale(api, "loose", 2)
    done = run(api.broker, "config", "set", "--topic", "loose", "cleanup.policy=delete", code=0)
    assert "only compaction removes the moved records" in done.stderr
