"""`strom mirror` while the topics of the other cluster change."""

import subprocess

from confluent_kafka.admin import AdminClient, NewPartitions
from conformance.lib import wire
from conformance.lib.broker import Connection
from lib.cluster import until
from lib.mirror.steps import catch_up, edges, pair, refusal_to_finish, setting, strom, write
from lib.strom import binary


def delete(cluster):
    admin = AdminClient({"bootstrap.servers": cluster})
    admin.delete_topics(["t"])["t"].result(20)


def test_topic_created_again():
    """No record of a later topic of the same name reaches the copy; a deleted copy is made anew."""
    with pair() as (source, target):
        write(source, 3)
        with subprocess.Popen([binary(), "mirror", "--from", source, "-b", target],
                              stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as running:
            try:
                until(lambda: edges(target) == (0, 3), "the copy", pause=0.2)
                delete(source)
                strom("topic", "create", "t", to=source)
                write(source, 9)
                assert any("created again" in line for line in running.stderr)
                assert "created again" in catch_up(source, target, succeeds=False)
                assert "created again" in refusal_to_finish(source, target)
                assert edges(target) == (0, 3)
                for _ in range(2):
                    delete(target)
                    until(lambda: edges(target) == (0, 9), "the new copy", pause=0.2)
            finally:
                running.kill()


def test_missing_copies():
    """Nothing is opened while a topic or a partition has no copy."""
    with pair() as (source, target):
        assert "no topic typo" in catch_up(source, target, "t", "typo", succeeds=False)
        admin = AdminClient({"bootstrap.servers": source})
        admin.create_partitions([NewPartitions("t", 2)])["t"].result(20)
        assert "partitions that are not copied" in refusal_to_finish(source, target)
        catch_up(source, target)
        assert "no topic typo" in strom("mirror", "finish", "--from", source, "t", "typo", to=target, succeeds=False)
        strom("topic", "create", "late", to=source)
        assert "late is not copied" in refusal_to_finish(source, target)
        strom("topic", "create", "late", to=target)
        assert "is no copy" in catch_up(source, target, succeeds=False)
        assert "is no copy" in refusal_to_finish(source, target)
        strom("mirror", "finish", "--from", source, "--exclude", "late", to=target)
        assert not setting(target, "strom.mirror.topic.id")


def test_copied_settings():
    """The copy keeps records as long as the other cluster's defaults say, and follows changed settings."""
    with pair("log.retention.hours=1000") as (source, target):
        catch_up(source, target)
        assert setting(target, "retention.ms") == "3600000000"
        for verb, argument in (("set", "segment.ms=777777"), ("delete", "segment.ms")):
            strom("config", verb, "--topic", "t", argument, to=source)
            catch_up(source, target)
            assert setting(target, "segment.ms") == setting(source, "segment.ms")


def test_compacted_start():
    """The copy begins where the partition does, though compaction has removed the first records."""
    with pair("log.cleaner.backoff.ms=100") as (source, target):
        strom("config", "set", "--yes", "--topic", "t", "cleanup.policy=compact", "segment.ms=100",
              "min.cleanable.dirty.ratio=0", to=source)

        def is_compacted():
            write(source, 2)
            topics = [{"Topic": "t", "Partitions": [{"Partition": 0, "FetchOffset": 0, "PartitionMaxBytes": 9999}]}]
            with Connection(source) as connection:
                answer = connection.call("Fetch", 4, {"ReplicaId": -1, "MaxBytes": 9999, "Topics": topics})
            return wire.batches(answer["Responses"][0]["Partitions"][0]["Records"])[0].base_offset > 0

        until(is_compacted, "compaction")
        catch_up(source, target)
        assert edges(target) == edges(source), (edges(target), edges(source))
