"""The stored checkpoint: the standby has everything that was committed before it."""

import itertools
import json
import signal
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime

import pytest
from confluent_kafka import Consumer, ConsumerGroupTopicPartitions, Producer, TopicPartition
from confluent_kafka.admin import AdminClient
from lib.api import SERVED
from lib.cluster import until
from lib.commands import run, strom
from lib.members import streams_member
from lib.mirror.directories import node_at_level_0
from lib.mirror.regions import distant_primary, lags
from lib.mirror.steps import copy, fill, mirroring, write
from lib.prepared import begin

SMALL = "offsets.topic.num.partitions=2", "transaction.state.log.num.partitions=1"


def failover(source, target, *words):
    return json.loads(strom(target, "mirror", "finish", "--from", source.bootstrap, "--force", "--json", *words))


def checkpoint(source, target, *topics):
    """In seconds since 1970."""
    return seconds(failover(source, target, "--dry-run", *topics))


def seconds(report):
    return report["checkpoint"] and datetime.fromisoformat(report["checkpoint"]).timestamp()


def transfer(primary, name, is_over, acknowledged):
    """Runs transactions with records in two topics and an offset, and aborts every fifth."""
    producer = Producer({"bootstrap.servers": primary.bootstrap, "transactional.id": name, "linger.ms": 0, "log_level": 0})
    producer.init_transactions(60)
    group = Consumer({"bootstrap.servers": primary.bootstrap, "group.id": name})
    for number in itertools.takewhile(lambda _: not is_over.is_set(), itertools.count(1)):
        producer.begin_transaction()
        for topic in "debits", "credits":
            producer.produce(topic, f"{name}-{number}", partition=number % 2)
        producer.send_offsets_to_transaction([TopicPartition("t", 0, number)], group.consumer_group_metadata(), 60)
        producer.flush(60)
        if number % 5:
            producer.commit_transaction(60)
            acknowledged.append((time.time(), name, number))
        else:
            producer.abort_transaction(60)
    group.close()


@pytest.mark.parametrize("standby_size", [pytest.param(1, marks=pytest.mark.smoke), pytest.param(3, marks=pytest.mark.release)])
def test_a_failover_after_a_cut_has_all_that_was_committed_before_the_printed_time(cluster_of, standby_size):
    """With three brokers, one of them is killed before the failover."""
    standby = cluster_of(standby_size, [*SMALL, f"default.replication.factor={standby_size}"])
    is_over, acknowledged, names = threading.Event(), [], ["a", "b", "c"]
    with distant_primary(60, *SMALL) as (primary, link), ThreadPoolExecutor() as pool:
        for topic in "debits", "credits":
            strom(primary, "topic", "create", topic, "-p", "2")
        strom(primary, "produce", "t", text="input\n" * 50_000)
        loads = [pool.submit(transfer, primary, name, is_over, acknowledged) for name in names]
        try:
            until(lambda: {name for _, name, _ in acknowledged} == set(names), "the load", 60)
            with mirroring(link.bootstrap, standby.bootstrap) as running:
                begun = time.time()
                until(lambda: checkpoint(primary, standby) > begun + 2, "a checkpoint beside the load", 90, 0.5)
                link.is_cut, cut = True, time.time()
                until(lambda: acknowledged[-1][0] > cut, "a commit after the cut")
                running.terminate()
                assert running.wait(10) == 143
        finally:
            is_over.set()
            for load in loads:
                load.result()
        if standby_size > 1:
            standby.nodes[0].end_only(signal.SIGKILL)
            until(lambda: "has no leader" not in strom(standby, "cluster", "status") and checkpoint(link, standby), "new leaders", 60, 0.5)
        report = failover(link, standby)
    assert cut - 15 < seconds(report) < cut and report["checkpoint"] in report["missingRecords"][0], report
    before = [(name, number) for moment, name, number in acknowledged if moment < seconds(report)]
    admin = AdminClient({"bootstrap.servers": standby.bootstrap, "log_level": 0})
    offsets = {name: admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions(name)])[name].result(60).topic_partitions[0].offset
               for name in names}
    assert all(number <= offsets[name] for name, number in before), offsets
    # No group skips input whose output is missing.
    wanted = {f"{name}-{number}" for name in names for number in range(1, offsets[name] + 1) if number % 5}
    for topic in "debits", "credits":
        found = set(strom(standby, "consume", topic, "--isolation-level", "read_committed", "--to", "end").split())
        assert wanted <= found and not any(int(value[2:]) % 5 == 0 for value in found)


def test_a_dry_run_says_what_a_failover_would_lose_with_and_without_the_primary(source, target):
    write(source.bootstrap, 1)
    begun = time.time()
    copy(source, target)
    ended = time.time()
    write(source.bootstrap, 1)
    words = target, "mirror", "finish", "--from", source.bootstrap, "--dry-run"
    behind = run(*words, code=1)
    assert "1 record of the other cluster is not copied" in behind.stderr and "after the checkpoint may be missing" in behind.stdout, behind
    source.end(signal.SIGKILL)
    assert "1 topic would be opened by --force" in strom(*words)
    assert begun - 0.001 <= seconds(json.loads(strom(*words, "--json"))) < ended
    assert run(target, "produce", "t", text="x\n").returncode == 1


def test_each_mirror_vouches_only_for_its_own_topics(source, broker, target):
    for cluster, topic in (source, "a"), (source, "b"), (broker, "c"):
        strom(cluster, "produce", topic, text="x\n")
    copy(source, target)
    first = checkpoint(source, target)
    copy(broker, target)
    copy(source, target, "a")
    assert first == checkpoint(source, target) == checkpoint(source, target, "b") < checkpoint(broker, target) < checkpoint(source, target, "a")
    source.end(signal.SIGKILL)
    assert "several clusters" in strom(target, "mirror", "finish", "--force", "--from", source.bootstrap.replace("127.0.0.1", "localhost"), code=1)
    report = failover(source, target)
    assert (report["topics"], report["closedTopics"], seconds(report)) == (["a", "b"], ["c"], first)


@pytest.mark.release
def test_a_topic_of_two_sources_keeps_the_checkpoint_of_its_own(source, broker, target):
    for cluster, topic in (source, "t"), (broker, "t"), (broker, "other"):
        strom(cluster, "produce", topic, text="x\n")
    copy(source, target)
    first = checkpoint(source, target)
    assert f"is the copy of one in {source.bootstrap}" in copy(broker, target, code=1)
    assert checkpoint(source, target) == first
    assert "--exclude t" in failover(broker, target, "--dry-run")["missingRecords"][1]


def test_there_is_no_checkpoint_before_the_first_copy_is_complete(source, api):
    strom(source, "topic", "create", "t")
    fill(source.bootstrap, 3000)
    with mirroring(source.bootstrap, api.broker.bootstrap, "--rate", "10KB"):
        assert until(lambda: lags(api), "the copy", pause=0.1) == {"t": float("inf")}
    report = failover(source, api.broker)
    assert report["checkpoint"] is None and report["missingRecords"][0].endswith("no checkpoint: t"), report


def test_an_open_transaction_does_not_hold_the_checkpoint(api, target):
    producer, _ = begin(api, "long", "t")
    begun = time.time()
    copy(api.broker, target)
    assert checkpoint(api.broker, target) >= begun - 0.001
    producer.abort_transaction(60)


@pytest.mark.release
def test_offsets_that_cannot_be_copied_are_named_without_the_primary(source, api):
    write(source.bootstrap, 1)
    strom(source, "group", "reset", "--create", "g", "-t", "t", "--to-latest", "--execute")
    strom(api.broker, "topic", "create", "own")
    with streams_member(api.broker, "g", "own"):
        copy(source, api.broker, code=1)
    until(lambda: any("offsets of group g are not copied" in each["problem"] for each in api.get("/cluster")["suggestions"]), "the status", pause=0.2)
    source.end(signal.SIGKILL)
    assert "offsets of group g are not copied" in failover(source, api.broker)["missingOffsets"][0]


@pytest.mark.release
def test_a_standby_gets_its_first_checkpoint_with_its_upgrade(source):
    write(source.bootstrap, 1)
    with node_at_level_0() as target:
        strom(target, "cluster", "upgrade", "--feature", "strom.cluster.version=4")
        assert "no checkpoint is stored" in run(target, "mirror", "--from", source.bootstrap, "--until-caught-up", "--strict", code=0).stderr
        assert strom(target, "consume", "t") == "value\n" and checkpoint(source, target) is None
        strom(target, "cluster", "upgrade")
        copy(source, target)
        assert checkpoint(source, target)


@pytest.mark.release
def test_ordinary_acts_in_the_primary_stop_no_checkpoint(broker_with, api):
    source = broker_with(SERVED)
    write(source.bootstrap, 1)
    with mirroring(source.bootstrap, api.broker.bootstrap):
        until(lambda: checkpoint(source, api.broker), "the first checkpoint", pause=0.5)
        for words in [
            ("topic", "alter", "t", "-p", "3"), ("topic", "create", "new"), ("topic", "delete-records", "t", "--before", "end"),
            ("group", "reset", "--create", "g", "-t", "t", "--to-latest", "--execute"), ("group", "delete", "g"),
            ("group", "reset", "q", "--share", "-t", "t", "--to-latest", "--execute"), ("config", "set", "--topic", "t", "retention.ms=9999999"),
        ]:
            strom(source, *words)
        strom(source, "table", "load", "stock", "-", text="id\n1\n")
        source.restart()
        done = time.time()
        until(lambda: checkpoint(source, api.broker) > done, "a later checkpoint", 60, 0.5)
        assert sorted(lags(api)) == ["_schemas", "new", "stock", "t"]
        until(lambda: not api.get("/cluster")["problems"], "a healthy status", pause=0.5)
