"""What stock clients, mirrors and restores get of a topic after the switch of its rescaling."""

import contextlib
import itertools
import json
import shutil
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace

import kafka
import pytest
from confluent_kafka import Consumer, KafkaException, TopicPartition
from lib.api import Api
from lib.cluster import until
from lib.commands import run, said, strom
from lib.keyed import rows, write_as_java
from lib.records import create, served, stored
from lib.strom import binary
from lib.tables import follow
from lib.zones.brokers import on_loopback
from lib.zones.clients import options

from tables.engines.shells import brokers

from .test_rescaling import HASHED, fill, producer_of, rescale

QUICK_TIER = ("remote.log.manager.task.interval.ms=100", "log.retention.check.interval.ms=200", "log.initial.task.delay.ms=0", "strom.tier.catalog.interval.ms=100")


def consumer_of(api, group, **settings):
    return contextlib.closing(Consumer({"bootstrap.servers": api.broker.bootstrap, "group.id": group, "auto.offset.reset": "earliest", "fetch.wait.max.ms": 20,
                                        "log_level": 0} | settings))


def table_of(api, topic, **settings):
    """The last value of each key for a consumer that reads the new partitions first, which is the worst order."""
    table = {}
    with consumer_of(api, "unused", **{"enable.partition.eof": True, "enable.auto.commit": False, "check.crcs": True} | settings) as consumer:
        for index in sorted(consumer.list_topics(topic, 30).topics[topic].partitions, reverse=True):
            consumer.assign([TopicPartition(topic, index, -2)])
            while not (each := consumer.poll(30)).error():
                table[each.key()] = each.value()
            assert each.error().name() == "_PARTITION_EOF"
    return {key: value for key, value in table.items() if value is not None}


def change(api, topic, count):
    """Deletes every second key, and gives the others a new value; returns the table."""
    write_as_java(api, topic, [{"key": f"key {n}", "value": "new" if n % 2 else None} for n in range(count)])
    return {b"key %d" % n: b"new" for n in range(1, count, 2)}


@pytest.mark.parametrize("codec", ["none", "gzip", "zstd"])
def test_a_plain_consumer_ends_with_the_last_value_of_each_key(api, codec):
    create(api, topic := f"cached_{codec}", 1, *HASHED)
    producer = producer_of(api, **{"transactional.id": topic, "compression.type": codec})
    producer.init_transactions(60)
    for value, end in ("old".ljust(1000), producer.commit_transaction), ("aborted", producer.abort_transaction):
        producer.begin_transaction()
        for n in range(3000):
            producer.produce(topic, key=f"key {n}", value=value)
        producer.flush(60)
        end(60)
    rescale(api, topic, 2)
    wanted = {b"key %d" % n: b"old".ljust(1000) for n in range(200, 3000)} | change(api, topic, 200)
    assert table_of(api, topic) == wanted
    rescale(api, topic, 6)
    wanted = {key: value for key, value in wanted.items() if int(key[4:]) >= 400} | change(api, topic, 400)
    assert table_of(api, topic) == wanted


def test_a_consumer_behind_a_relay_does_too():
    with on_loopback() as cluster:
        api = SimpleNamespace(broker=cluster.nodes[0])
        create(api, "relayed", 3, *HASHED, "diskless.enable=true")
        fill(api, "relayed", 3000, "old" * 300)
        strom(api.broker, "topic", "rescale", "relayed", "--partitions", "6", seconds=180)
        wanted = change(api, "relayed", 3000)
        assert table_of(api, "relayed", **options(cluster, "b")) == wanted


def test_the_count_of_records_leaves_the_copies_out(api):
    create(api, "counted", 2, *HASHED)
    fill(api, "counted", 40)
    rescale(api, "counted", 6)
    fill(api, "counted", 10)
    assert api.get("/topics/counted")["records"] == 50
    assert [each["records"] for each in api.get("/topics")["topics"] if each["topic"] == "counted"] == [50]


def test_the_old_partitions_serve_moved_records_on_request(api):
    for topic, flags in ("hidden", ()), ("kept", ("--keep-moved-records",)):
        create(api, topic, 1, *HASHED)
        fill(api, topic, 40)
        rescale(api, topic, 2, *flags)
    assert len(stored(api, "hidden")) < len(stored(api, "kept")) == 40


def test_the_command_that_consumes_to_the_end_gets_all_keys_across_the_switch(api):
    """It has fetched once, and waits for the pipe when the switch comes."""
    create(api, "exported", 1, *HASHED)
    fill(api, "exported", 1200, "v" * 10_000)
    with subprocess.Popen([binary(), "consume", "exported", "-b", api.broker.bootstrap], stdout=subprocess.PIPE) as process:
        process.stdout.readline()
        rescale(api, "exported", 4)
        assert len(process.stdout.readlines()) == 1199


def test_classic_groups_get_the_new_partitions_within_seconds(api):
    create(api, "subscribed", 1, *HASHED)
    fill(api, "subscribed", 40)
    seen = {"librdkafka": set(), "kafka-python": set()}
    with consumer_of(api, "classic_c", **{"heartbeat.interval.ms": 500}) as first, contextlib.closing(kafka.KafkaConsumer(
            "subscribed", bootstrap_servers=api.broker.bootstrap, group_id="classic_python", auto_offset_reset="earliest", heartbeat_interval_ms=500)) as second:
        def have(value):
            seen["librdkafka"].update((each.key(), each.value()) for each in first.consume(100, 0.05))
            seen["kafka-python"].update((each.key, each.value) for part in second.poll(1000).values() for each in part)
            return all(sum(found == value for _, found in pairs) == 40 for pairs in seen.values())

        first.subscribe(["subscribed"])
        until(lambda: have(b"old"), "the first records")
        first.commit(asynchronous=False)
        second.commit()
        rescale(api, "subscribed", 4)
        fill(api, "subscribed", 40, "new")
        until(lambda: have(b"new"), "the records of the new partitions")


def test_the_command_warns_of_a_group_that_is_behind_and_waits_for_it_on_request(api):
    create(api, "awaited", 1, *HASHED)
    fill(api, "awaited", 40)
    command = ("topic", "rescale", "awaited", "--partitions", "2", "--registry", api.url)
    with consumer_of(api, "slow") as consumer:
        consumer.commit(offsets=[TopicPartition("awaited", 0, 10)], asynchronous=False)
        assert "group slow is behind" in run(api.broker, *command, "--dry-run", code=0).stderr
        assert "group misspelt" in said(api.broker, *command, "--wait-for-group", "misspelt", succeeds=False)
        with subprocess.Popen([binary(), *command, "--wait-for-group", "slow", "-b", api.broker.bootstrap], stderr=subprocess.PIPE, text=True) as process:
            assert any("waiting for group slow" in line for line in process.stderr)
            assert "rescaling" not in (topic := api.get("/topics/awaited")) and len(topic["partitions"]) == 1
            consumer.commit(offsets=[TopicPartition("awaited", 0, 40)], asynchronous=False)
            assert "warning" not in process.stderr.read()
    assert process.returncode == 0 and len(api.get("/topics/awaited")["partitions"]) == 2


def test_a_group_that_has_read_all_its_records_is_not_behind(api):
    create(api, "drained", 1, *HASHED)
    fill(api, "drained", 100)
    rescale(api, "drained", 8)
    with consumer_of(api, "drainer", **{"enable.auto.commit": False}) as consumer:
        consumer.subscribe(["drained"])
        assert len(consumer.consume(100, 60)) == 100
        consumer.commit(asynchronous=False)
    rescale(api, "drained", 16, "--wait-for-group", "drainer")
    assert "only 1 of its 16 partitions" in said(api.broker, "group", "reset", "--create", "drainer", "--topic", "drained:0", "--to-earliest")


def test_the_command_warns_of_a_running_group_without_an_offset(api):
    create(api, "uncommitted", 1, *HASHED)
    with consumer_of(api, "newcomer") as consumer:
        consumer.subscribe(["uncommitted"])
        until(lambda: consumer.poll(0.1) or consumer.assignment(), "the assignment")
        warning = said(api.broker, "topic", "rescale", "uncommitted", "--partitions", "2", "--force", "--registry", api.url)
    assert "offsets reset" in follow(api, warning[warning.index("group newcomer has committed no offset"):], "uncommitted")


def transact(producer, topic, records):
    """Returns whether the transaction is committed; one that hangs is an error."""
    producer.begin_transaction()
    try:
        for key, value in records:
            producer.produce(topic, key=key, value=value)
        producer.commit_transaction(20)
    except KafkaException as error:
        assert error.args[0].txn_requires_abort() or error.args[0].name() == "_STATE", error
        producer.abort_transaction(20)
        return False
    return True


def test_a_transaction_fails_at_once_and_its_producer_finds_the_new_partitions():
    def write(producer, value):
        return transact(producer, "written", [(f"key {n}", value) for n in range(40)])

    with brokers(2, settings=["transaction.state.log.num.partitions=1"]) as cluster, ThreadPoolExecutor(6) as pool:
        create(api := Api(cluster.nodes[0]), "written", 4, *HASHED)
        producers = [producer_of(api, **{"transactional.id": f"writer {n}", "linger.ms": 50}) for n in range(6)]
        assert all(pool.map(lambda each: each.init_transactions(60) or write(each, "old"), producers))
        rescale(api, "written", 12)
        for producer in producers:
            assert [write(producer, "new") for _ in range(2)] == [False, True]
        assert set(table_of(api, "written").values()) == {b"new"}


def test_busy_transactions_and_a_group_that_commits_all_the_time_lose_nothing():
    """The batches are small, so that some are under way at each switch, and only some have a moved key."""
    def write(producer, name):
        for number in itertools.takewhile(lambda _: not is_over.is_set(), itertools.count()):
            values = [f"{name} {number} {n}".encode() for n in range(8)]
            if transact(producer, "busy", [(f"key {hash(value) % 500}", value) for value in values]):
                committed.update(values)

    def has_read(children):
        seen.update((each.partition(), each.value()) for each in consumer.consume(100, 0.05))
        return all(any(index == child for index, _ in seen) for child in children)

    is_over, committed, seen = threading.Event(), set(), set()
    with brokers(2, settings=["transaction.state.log.num.partitions=1"]) as cluster, ThreadPoolExecutor() as pool:
        create(api := Api(cluster.nodes[0]), "busy", 2, *HASHED)
        producers = {linger: producer_of(api, **{"transactional.id": f"busy {linger}", "linger.ms": linger}) for linger in (0, 5)}
        with consumer_of(api, "eager", **{"auto.commit.interval.ms": 20, "heartbeat.interval.ms": 500}) as consumer:
            consumer.subscribe(["busy"])
            writers = [pool.submit(lambda name, each: each.init_transactions(60) or write(each, name), *pair) for pair in producers.items()]
            try:
                until(lambda: has_read(range(2)), "the first records")
                for count in 4, 8:
                    rescale(api, "busy", count, "--force", "--no-wait")
                    until(lambda count=count: has_read(range(count)), "records of the new partitions", 60)
            finally:
                is_over.set()
            assert [each.result() for each in writers] == [None, None]
            until(lambda: has_read([]) and {value for _, value in seen} == committed, "all records")


@pytest.mark.long
def test_transactions_that_overlap_do_not_put_the_switch_off_for_ever(api):
    """As in Flink, a transaction begins before the last one ends. Checkpoints are further apart than the first try waits."""
    create(api, "overlapped", 1, *HASHED)
    producers = [producer_of(api, **{"transactional.id": f"overlap {n}"}) for n in range(2)]
    for producer in producers:
        producer.init_transactions(60)
    producers[0].begin_transaction()
    producers[0].produce("overlapped", key="k", value="v")
    producers[0].flush(60)
    rescale(api, "overlapped", 2, "--no-wait")
    for _ in range(2):
        checkpoint = time.monotonic() + 15
        until(lambda checkpoint=checkpoint: time.monotonic() > checkpoint, "the checkpoint")
        producers[1].begin_transaction()
        producers[1].produce("overlapped", key="k", value="v")
        producers[1].flush(1)
        producers[0].commit_transaction(60)
        producers.reverse()
    until(lambda: len(api.get("/topics/overlapped")["partitions"]) == 2, "the switch", 5)


def test_a_new_mirror_is_right_and_one_from_before_the_switch_fails(api):
    create(api, "mirrored", 1, *HASHED)
    fill(api, "mirrored", 100)
    source = ("--from", api.broker.bootstrap, "mirrored")
    with served() as new:
        with subprocess.Popen([binary(), "mirror", *source, "-b", new.broker.bootstrap], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as process:
            try:
                until(lambda: new.get("/topics/mirrored")["records"] == 100, "the copy")
                rescale(api, "mirrored", 4)
                wanted = change(api, "mirrored", 100)
                assert "after its copy was made" in next(line for line in process.stderr if "rescaled" in line)
            finally:
                process.terminate()
        for verb in "--until-caught-up", "finish":
            assert "after its copy was made" in said(new.broker, "mirror", verb, *source, succeeds=False)
        strom(new.broker, "topic", "delete", "mirrored")
        for verb in "--until-caught-up", "finish":
            assert "rescaled" not in said(new.broker, "mirror", verb, *source, "--strict")
        assert table_of(new, "mirrored") == wanted
        assert rows(new, "mirrored", "__key", "__value") == (sorted(wanted.items(), key=repr), "")


@pytest.mark.parametrize("kind", ["remote.storage.enable=true", "diskless.enable=true"])
def test_an_erased_value_leaves_the_files_of_a_quiet_parent(tmp_path, kind):
    """The store keeps replaced objects for a day; a unit test of the tier follows them until they are deleted."""
    with served(f"strom.tier=file://{tmp_path}", *QUICK_TIER) as api:
        def segments():
            """Of the objects that begin at one offset, the last replaces the others."""
            found = sorted(tmp_path.glob("*/*/0/0*"), key=lambda path: path.stat().st_mtime_ns)
            return [path.read_bytes() for path in {path.name[:20]: path for path in found}.values()]

        create(api, "erased", 1, *HASHED, kind, "max.compaction.lag.ms=500")
        write_as_java(api, "erased", [{"key": f"key {n}", "value": f"<secret {n}>"} for n in range(20)] * 2)
        until(lambda: len(stored(api, "erased")) == 20, "the first compaction")
        rescale(api, "erased", 2)
        key, value = next((key, value) for index, key, value in rows(api, "erased", "__partition", "__key", "__value")[0] if index == 1)
        write_as_java(api, "erased", [{"key": key, "value": None}])
        until(lambda: segments() and not any(value in each for each in segments()), "the removal from the tier")
        until(lambda: not any(value in path.read_bytes() for path in Path(api.broker.data).glob("erased-*/*.log")), "the removal from the disk")
        assert len(table_of(api, "erased")) == 19


def test_a_restore_finds_the_keys_that_only_a_parent_has_uploaded(tmp_path):
    """The store has only the first copies of partition 1, and none of partitions 2 and 3."""
    store = f"file://{tmp_path}/store"
    (tmp_path / "store").mkdir()
    restore = ("cluster", "restore", "--from", store, "--json")
    with served(f"strom.tier={store}", *QUICK_TIER) as api:
        create(api, "lost", 1, *HASHED, "remote.storage.enable=true", "local.retention.ms=100")
        fill(api, "lost", 40)
        until(lambda: list(tmp_path.glob("store/*/*/0/manifest-*")), "the first upload")
        producer = producer_of(api, **{"transactional.id": "late"})
        producer.init_transactions(60)
        producer.begin_transaction()
        for n in range(20):
            producer.produce("lost", key=f"key {n}", value="new")
        producer.flush(60)
        rescale(api, "lost", 2, "--no-wait")
        early = until(lambda: set(tmp_path.glob("store/*/*/1/manifest-*")), "the child's first upload")
        producer.commit_transaction(60)
        rescale(api, "lost", 2)
        until(lambda: not any(each["waitingRecords"] for each in json.loads(strom(api.broker, "tier", "status", "lost", "--json"))), "the uploads")
        rescale(api, "lost", 4)
        until(lambda: "rescaled.4" in "".join(path.read_text("latin1") for path in tmp_path.glob("store/strom-catalog/*/metadata/*")), "the catalog")
    for path in set(tmp_path.glob("store/*/*/[123]/manifest-*")) - early:
        path.unlink()
    with served(f"strom.tier={store}") as api:
        api.broker.end()
        shutil.rmtree(api.broker.data)
        strom(*restore, "--data-dir", api.broker.data)
        api.broker.start()
        assert table_of(api, "lost") == {b"key %d" % n: b"new" if n < 20 else b"old" for n in range(40)}
        assert len(rows(api, "lost", "__key")[0]) == 40


@pytest.mark.parametrize("protocol", ["classic", "consumer"])
def test_an_exactly_once_application_processes_each_record_once(api, protocol):
    """It has fetched the second wave before the switch, and commits it afterwards."""
    create(api, topic := f"once_{protocol}", 1, *HASHED)
    create(api, output := f"{topic}_out")
    producer, refusals = producer_of(api, **{"transactional.id": topic}), []
    producer.init_transactions(60)

    def fetch(consumer, count):
        found = []
        until(lambda: found.extend(consumer.consume(count - len(found), 0.1)) or len(found) == count, "the records", 60)
        return found

    def process(consumer, records):
        producer.begin_transaction()
        for each in records:
            producer.produce(output, each.key() + each.value())
        ends = {each.partition(): each.offset() + 1 for each in records}
        try:
            producer.send_offsets_to_transaction([TopicPartition(topic, *each) for each in ends.items()], consumer.consumer_group_metadata(), 60)
        except KafkaException as error:
            refusals.append((error.args[0].name(), error.args[0].txn_requires_abort()))
            return producer.abort_transaction(60)
        return producer.commit_transaction(60)

    settings = {"group.protocol": protocol, "enable.auto.commit": False}
    with consumer_of(api, topic, **settings) as consumer:
        consumer.subscribe([topic])
        fill(api, topic, 20)
        process(consumer, fetch(consumer, 20))
        fill(api, topic, 20, "new")
        held = fetch(consumer, 20)
        rescale(api, topic, 2)
        process(consumer, held)
        assert refusals == [("ILLEGAL_GENERATION", True)]
        consumer.seek(TopicPartition(topic, 0, 20))
        # It collects records over several polls, so a rebalance that came only now would give it some of them twice.
        process(consumer, fetch(consumer, 20))
    assert len(refusals) == 1
    assert sorted(value for _, _, _, value, _ in stored(api, output)) == sorted(b"key %d%s" % (n, wave) for n in range(20) for wave in (b"old", b"new"))
