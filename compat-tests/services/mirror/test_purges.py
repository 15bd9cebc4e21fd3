"""What Kafka Streams does to its internal topics: it deletes the records that it has processed, and a reset deletes the topics."""

import random
import shutil

import pytest
from lib.cluster import until
from lib.commands import strom
from lib.mirror import steps
from lib.mirror.steps import begin, copy, delete_records, finish, mirroring, put, setting, write

from .compare import is_equal, read

OF_STREAMS = ["-c", "message.timestamp.type=CreateTime"]


@pytest.fixture
def source(broker_with):
    broker = broker_with(["transaction.state.log.num.partitions=1", "offsets.topic.num.partitions=1"])
    strom(broker, "topic", "create", "t", "-c", "retention.ms=-1")
    return broker


def edges(cluster, topic="t"):
    return steps.edges(cluster, topic, "read_uncommitted")


def values(broker):
    return [record[4] for record in read(broker.bootstrap, "t", "read_committed")[1]]


def end(broker, producer, commits):
    """Ends a transaction, and waits for its marker."""
    before = edges(broker.bootstrap)[1]
    (producer.commit_transaction if commits else producer.abort_transaction)(60)
    until(lambda: edges(broker.bootstrap)[1] > before, "the marker")
    producer.begin_transaction()


def with_open_transactions(source, target, count, *words):
    producers = [begin(source, f"task-{number}") for number in range(count)]
    for producer in producers:
        put(source, "key", "in doubt", producer)
    copy(source, target, *words)
    return producers


@pytest.mark.parametrize("later", [pytest.param(1, marks=pytest.mark.smoke), 0])
def test_a_purge_takes_the_marker_of_a_producer_that_never_writes_again(source, target, later):
    (producer,) = with_open_transactions(source, target, 1)
    end(source, producer, commits=True)
    delete_records(source, 2)
    write(source.bootstrap, later)
    copy(source, target)
    is_equal(source.bootstrap, target.bootstrap, ["t"])
    assert values(target) == [b"value"] * later
    assert "aborted" not in finish(source, target)


def test_more_transactions_are_open_than_offsets_are_missing(source, target):
    gone, committing, aborting = with_open_transactions(source, target, 3)
    end(source, gone, commits=False)
    delete_records(source, 4)
    put(source, "key", "aborted", aborting)
    assert "waits for an open transaction" in copy(source, target, "--timeout", "2", code=1)
    put(source, "key", "committed", committing)
    end(source, aborting, commits=False)
    end(source, committing, commits=True)
    copy(source, target)
    is_equal(source.bootstrap, target.bootstrap, ["t"])
    assert values(target) == [b"committed"]


@pytest.mark.release
def test_a_running_mirror_follows_purges_among_the_transactions_of_several_tasks(source, cluster_of):
    target, dice = cluster_of(3, ["default.replication.factor=3"]), random.Random(1)
    producers, writing = [begin(source, f"task-{number}") for number in range(4)], set()
    with mirroring(source.bootstrap, target.bootstrap) as running:
        for step in range(40):
            for producer in dice.choices(producers, k=dice.randint(1, 4)):
                if producer in writing and dice.random() < 0.4:
                    end(source, producer, commits=dice.random() < 0.7)
                    writing.remove(producer)
                else:
                    put(source, "key", f"{step}", producer)
                    writing.add(producer)
            delete_records(source, max(0, edges(source.bootstrap)[1] - dice.randint(0, 3)))
            for producer in [each for each in producers if each in writing]:
                put(source, "key", f"{step}", producer)
            until(lambda: edges(target.bootstrap) == edges(source.bootstrap), "the copy", pause=0.1)
        for producer in writing:
            end(source, producer, commits=True)
        until(lambda: values(target) == values(source) != [], "the last transactions", pause=0.1)
        running.terminate()
        assert "cannot copy" not in running.stderr.read()
    is_equal(source.bootstrap, target.bootstrap, ["t"])


def test_a_reset_of_an_application_has_its_internal_topics_copied_anew(source, target):
    internal = ["app-counts-changelog", "app-counts-repartition"]
    others = {"app-counts": OF_STREAMS, "app-own-changelog": [], "other-counts-changelog": OF_STREAMS}

    def create(text):
        for name, options in (dict.fromkeys(internal, OF_STREAMS) | others).items():
            strom(source, "topic", "create", name, *options)
            strom(source, "produce", name, text=text)

    create("old\nold\n")
    strom(source, "group", "reset", "--create", "app", "-t", "t", "--to-earliest", "--execute")
    copy(source, target)
    strom(source, "topic", "delete", *internal, *others)
    create("new\n")
    assert "not all topics are copied" in copy(source, target, "--delay-deletions", "1h", code=1)
    assert [edges(target.bootstrap, name) for name in internal] == [(0, 2)] * 2
    assert "not all topics are copied" in copy(source, target, code=1)
    is_equal(source.bootstrap, target.bootstrap, internal)
    assert [edges(target.bootstrap, name) for name in others] == [(0, 2)] * 3


def test_a_primary_that_comes_back_empty_takes_no_changelog_with_it(source, target):
    def start_application():
        write(source.bootstrap, 1)
        strom(source, "topic", "create", "app-counts-changelog", *OF_STREAMS)
        strom(source, "group", "reset", "--create", "app", "-t", "t", "--to-earliest", "--execute")

    start_application()
    strom(source, "produce", "app-counts-changelog", text="state\n")
    copy(source, target)
    source.end()
    shutil.rmtree(source.data)
    source.start()
    start_application()
    assert "not all topics are copied" in copy(source, target, code=1)
    assert strom(target, "consume", "app-counts-changelog") == "state\n"


def test_a_delay_keeps_deleted_records_and_the_longer_retention_for_a_failover(source, target):
    write(source.bootstrap, 2)
    (producer,) = with_open_transactions(source, target, 1)
    end(source, producer, commits=False)
    delete_records(source, 4)
    put(source, "key", "later", producer)
    end(source, producer, commits=True)
    strom(source, "config", "set", "--topic", "t", "retention.ms=86400000", "retention.bytes=1000000000", "compression.type=lz4")
    copy(source, target, "--delay-deletions", "1h")
    wanted = {"retention.ms": "-1", "retention.bytes": "-1", "compression.type": "lz4"}
    assert {name: setting(target.bootstrap, name) for name in wanted} == wanted
    assert "differs from its original in retention" in finish(source, target, code=1)
    source.end()
    strom(target, "mirror", "finish", "--force", "--from", source.bootstrap, "--timeout", "1")
    assert values(target) == [b"value", b"value", b"later"]


@pytest.mark.release
def test_a_delay_never_shows_a_record_whose_outcome_is_unknown(source, target):
    first, second = with_open_transactions(source, target, 2)
    end(source, first, commits=False)
    delete_records(source, 3)
    for producer in first, second:
        put(source, "key", "later", producer)
        end(source, producer, commits=True)
    assert "after --delay-deletions" in copy(source, target, "--delay-deletions", "1h", "--timeout", "2", code=1)
    assert edges(target.bootstrap) == (0, 2)
    copy(source, target, "--delay-deletions", "1s")
    assert values(target) == [b"later", b"later"]


@pytest.mark.release
def test_deletions_and_a_shorter_retention_arrive_after_the_delay(source, target):
    write(source.bootstrap, 3)
    copy(source, target)
    delete_records(source, 2)
    strom(source, "config", "set", "--topic", "t", "retention.ms=86400000")
    with mirroring(source.bootstrap, target.bootstrap, "--delay-deletions", "2s"):
        until(lambda: edges(target.bootstrap) == (2, 3), "the deletion", pause=0.2)
        until(lambda: setting(target.bootstrap, "retention.ms") == "86400000", "the retention", pause=0.2)
