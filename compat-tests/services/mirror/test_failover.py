"""A standby cluster, and `strom mirror finish --force`."""

import json
import signal
import time

import pytest
from confluent_kafka import TopicPartition
from confluent_kafka.admin import AdminClient
from lib.cluster import until
from lib.commands import run, strom
from lib.keyed import send
from lib.mirror.regions import lags
from lib.mirror.steps import copy, edges, mirroring, setting, write
from lib.prepared import begin
from lib.records import create, register, served


def fail_over(source, target, *words):
    source.end(signal.SIGKILL)
    return json.loads(strom(target, "mirror", "finish", "--from", source.bootstrap, "--force", "--json", *words))


def test_the_lag_grows_while_nobody_feeds_a_copy_and_outlasts_a_restart(source, api):
    write(source.bootstrap, 1)
    copy(source, api.broker)
    until(lambda: 3 <= lags(api)["t"] < 60, "the lag", pause=0.2)
    api.broker.restart(signal.SIGKILL)
    assert 3 <= until(lambda: lags(api), "the metric")["t"] < 60
    with mirroring(source.bootstrap, api.broker.bootstrap):
        until(lambda: lags(api)["t"] < 3, "the end of the lag", pause=0.1)
    fail_over(source, api.broker)
    assert lags(api) == {}


@pytest.mark.long
def test_the_status_names_a_copy_that_nobody_feeds(source, target):
    write(source.bootstrap, 1)
    copy(source, target)
    until(lambda: "topic t is a copy that no mirror feeds" in run(target, "cluster", "status").stdout, "the alert", 90, 2)
    run(target, "cluster", "status", "--check", code=1)
    with mirroring(source.bootstrap, target.bootstrap):
        until(lambda: run(target, "cluster", "status", "--check").returncode == 0, "the end of the alert", pause=0.5)


@pytest.mark.parametrize("is_diskless", [False, True])
def test_no_id_or_epoch_is_used_twice(api, tmp_path, is_diskless):
    source = api.broker
    with served(*[f"strom.tier=file://{tmp_path}", "log.diskless.enable=true"] * is_diskless) as standby:
        target = standby.broker
        write(source.bootstrap, 2)
        copy(source, target)
        lost_schema, _ = register(api, "late", '"int"')
        _, lost_producer = begin(api, "late", "t")
        source.restart()
        lost_epoch = api.get("/topics/t")["partitions"][0]["leaderEpoch"]
        begun = time.monotonic()
        fail_over(source, target)
        assert time.monotonic() - begun < 15
        assert register(standby, "new", '"long"')[0] > lost_schema + 1000
        assert int(begin(standby, "new", "t")[1]["producer"]) > int(lost_producer["producer"]) + 10**6
        assert standby.get("/topics/t")["partitions"][0]["leaderEpoch"] > lost_epoch + 1000
        target.restart(signal.SIGKILL)
        assert strom(target, "consume", "t", "--isolation-level", "read_uncommitted").split() == ["value", "value", "new"]
        assert not setting(target.bootstrap, "strom.mirror.topic.id")


def test_replicas_follow_into_the_skipped_epoch(source, cluster_of):
    standby = cluster_of(3, ["default.replication.factor=3", "min.insync.replicas=3"])
    write(source.bootstrap, 2)
    copy(source, standby)
    fail_over(source, standby)
    strom(standby, "produce", "t", text="new\n")
    assert strom(standby, "consume", "t").split() == ["value", "value", "new"]


def test_torn_transactions_are_listed(api, target):
    source = api.broker
    producer, _ = begin(api, "torn", "debits")
    producer.commit_transaction(60)
    producer.begin_transaction()
    for topic in "debits", "credits":
        producer.produce(topic, "100")
    producer.flush()
    whole, _ = begin(api, "whole", "debits")
    whole.commit_transaction(60)
    whole.begin_transaction()
    whole.produce("credits", "open everywhere", timestamp=int(time.time() * 1000) + 1000)
    whole.flush()
    copy(source, target)
    producer.commit_transaction(60)
    until(lambda: api.get("/transactions/torn")["state"] == "CompleteCommit", "the markers")
    copy(source, target, "debits")
    report = fail_over(source, target)
    (torn,) = report["tornTransactions"]
    assert torn.endswith("aborted in credits:0 from offset 0, but committed in debits:0") and report["abortedTransactions"] == 2, report


def test_a_merged_table_that_is_ahead_of_its_input_takes_new_changes(api):
    create(api, "sums", 1, "strom.merge=aggregate:sum(n)")
    send(api, "sums", ("k", {"n": 1}))
    with served() as standby:
        copy(api.broker, standby.broker)
        send(api, "sums", ("k", {"n": 2}))
        # The mirror leaves out an input with another original, so only the table is copied further.
        mark = f"strom.mirror.topic.id={'A' * 21}Q"
        strom(standby.broker, "config", "set", "--topic", "sums__in", mark)
        copy(api.broker, standby.broker, code=1)
        assert [edges(standby.broker.bootstrap, topic)[1] for topic in ("sums", "sums__in")] == [2, 1]
        fail_over(api.broker, standby.broker, "sums", "sums__in")
        assert send(standby, "sums", ("k", {"n": 4})) == [{"n": 1}, {"n": 3}, {"n": 7}]


def test_a_copied_merge_input_shrinks_with_its_original(api, target):
    create(api, "sums", 1, "strom.merge=aggregate:sum(n)")
    send(api, "sums", ("k", {"n": 1}), ("k", {"n": 2}))
    copy(api.broker, target)
    admin = AdminClient({"bootstrap.servers": api.broker.bootstrap})
    until(lambda: [each.result(60) for each in admin.delete_records([TopicPartition("sums__in", 0, 1)]).values()], "the deletion")
    copy(api.broker, target)
    assert edges(target.bootstrap, "sums__in") == (1, 2)


def test_a_topic_with_an_open_transaction_cannot_become_a_copy(api):
    producer, _ = begin(api, "paid", "t")
    refused = run(api.broker, "config", "set", "--topic", "t", "strom.mirror=true")
    producer.commit_transaction(60)
    until(lambda: strom(api.broker, "consume", "t", "--isolation-level", "read_committed") == "paid\n", "the commit", 10)
    assert "Only a new topic" in refused.stderr
