"""The old cluster removes records while the mirror rests."""

import pytest
from lib.cluster import until
from lib.commands import strom
from lib.mirror.steps import begin, copy, delete_records, edges, finish, mirroring, put, write

from .compare import read

EAGER = ["cleanup.policy=compact", "segment.ms=50", "min.cleanable.dirty.ratio=0"]


@pytest.fixture
def source(broker_with):
    broker = broker_with(["log.cleaner.backoff.ms=50", "transaction.state.log.num.partitions=1"])
    strom(broker, "topic", "create", "t")
    return broker


def configure(broker, *settings):
    strom(broker, "config", "set", "--yes", "--topic", "t", *settings)


def compact(broker, until_gone):
    def is_done():
        write(broker.bootstrap, 1)
        return until_gone not in [record[3:5] for record in read(broker.bootstrap, "t")[1]]

    until(is_done, "compaction")


def rows(broker):
    latest = {record[3]: record[4] for record in read(broker.bootstrap, "t", "read_committed")[1]}
    return {key: value for key, value in latest.items() if value}


def test_a_purged_tombstone_stops_its_topic_and_no_other(source, target):
    configure(source, *EAGER, "delete.retention.ms=0")
    put(source, "erased", "1")
    copy(source, target)
    put(source, "erased", None)
    compact(source, until_gone=(b"erased", None))
    strom(source, "produce", "other", text="1\n")
    assert "removed the deletion of a key" in copy(source, target, "--timeout", "2", code=1)
    assert (edges(target.bootstrap), edges(target.bootstrap, "other")) == ((0, 1), (0, 1))
    assert "not copied" in finish(source, target, code=1)
    put(source, "erased", "again")
    copy(source, target)
    assert rows(target) == rows(source)


def test_compaction_that_keeps_tombstones_and_markers_stops_nothing(source, target):
    configure(source, *EAGER)
    for key in "kept", "changed", "erased":
        put(source, key, "1")
    producer = begin(source)
    put(source, "aborted", "1", producer)
    copy(source, target)
    producer.abort_transaction(60)
    put(source, "changed", "2")
    put(source, "changed", "3")
    put(source, "erased", None)
    # The copy cannot know that the record was aborted, so the key needs another.
    put(source, "aborted", "2")
    compact(source, until_gone=(b"erased", b"1"))
    copy(source, target)
    assert rows(target) == {b"kept": b"1", b"changed": b"3", b"aborted": b"2", b"key": b"value"}


def test_a_purged_marker_stops_the_topic(source, target):
    producer = begin(source)
    put(source, "key", "aborted", producer)
    copy(source, target)
    producer.abort_transaction(60)
    producer.begin_transaction()
    put(source, "key", "committed", producer)
    producer.commit_transaction(60)
    configure(source, *EAGER, "delete.retention.ms=0")
    compact(source, until_gone=(b"key", b"committed"))
    assert "removed the end of a transaction" in copy(source, target, "--timeout", "2", code=1)
    assert b"committed" not in [record[4] for record in read(target.bootstrap, "t")[1]]


def test_an_aborted_change_of_an_old_event_stops_nothing(source, target):
    """Kafka Streams gives a changelog's records the times of their events, and aborts when an instance fails."""
    configure(source, *EAGER)
    producer = begin(source)
    for key in "committed", "aborted":
        producer.produce("t", "1", key=key, timestamp=1_000_000)
        assert producer.flush(30) == 0
        if key == "committed":
            producer.commit_transaction(60)
            producer.begin_transaction()
    copy(source, target)
    producer.abort_transaction(60)
    producer.begin_transaction()
    put(source, "later", "1", producer)
    producer.commit_transaction(60)
    put(source, "later", "2")
    compact(source, until_gone=(b"later", b"1"))
    copy(source, target)
    assert rows(target) == {b"committed": b"1", b"later": b"2", b"key": b"value"}


@pytest.mark.release
def test_a_stopped_copy_goes_on_when_retention_has_passed_the_deleted_key(source, target):
    """The changelog of a window store is compacted, and loses its old windows too."""
    configure(source, *EAGER[1:], "cleanup.policy=compact,delete", "delete.retention.ms=0")
    put(source, "erased", "1")
    put(source, "kept", "1")
    copy(source, target)
    put(source, "erased", None)
    compact(source, until_gone=(b"erased", None))
    with mirroring(source.bootstrap, target.bootstrap) as running:
        assert "removed the deletion of a key" in running.stderr.readline()
        delete_records(source, 1)
        until(lambda: rows(target) == {b"kept": b"1", b"key": b"value"}, "the rest", pause=0.2)


def test_a_compacted_copy_loses_the_records_that_its_original_has_deleted(source, target):
    for key in "deleted", "kept":
        put(source, key, "1")
    copy(source, target)
    delete_records(source, 1)
    configure(source, "cleanup.policy=compact")
    copy(source, target)
    assert rows(target) == {b"kept": b"1"}
