"""`strom mirror` with share groups and streams groups."""

import json

from conformance.lib.broker import Connection
from lib.members import share_member, streams_member
from lib.mirror.rights import PROTECTED, RESOURCES, admin, mirror, protected_source, rights_of_the_manual, run
from lib.strom import Broker


def deliveries(broker, *more):
    printed = admin(broker, "consume", "jobs", "--share", "workers", "--json", *more)
    return [(record["offset"], record["deliveryCount"]) for record in map(json.loads, printed.splitlines())]


def test_with_a_share_group(source, target):
    """A share group keeps its settings, its acknowledged records and its delivery counts, and goes on in the old cluster."""
    admin(source, "produce", "jobs", text="job\n" * 8)
    admin(source, "config", "set", "--group", "workers", "share.record.lock.duration.ms=45678")
    admin(source, "group", "reset", "workers", "--share", "-t", "jobs", "--to-earliest", "--execute")
    options = "jobs", "--from", source.bootstrap, "--strict"
    with share_member(source, "workers", "jobs", "a-a-xa"):
        admin(target, "mirror", "--until-caught-up", *options)
        assert json.loads(admin(target, "group", "describe", "workers", "--json"))[0]["lag"] == 4
        assert deliveries(source, "-c", "1") == [(1, 2)]
    early = run(target, "mirror", "finish", *options)
    assert early.returncode == 1 and "share group workers differs" in early.stderr, early
    admin(target, "mirror", "--until-caught-up", *options)
    assert json.loads(admin(target, "mirror", "finish", "--json", *options))["missingInShareGroups"] == []
    assert "45678" in admin(target, "config", "describe", "--group", "workers")
    assert deliveries(target) == deliveries(source) == [(3, 2), (6, 1), (7, 1)]


def test_without_the_right_to_read_state():
    """Without CLUSTER_ACTION a share group keeps its start offsets; the mirror says so, and fails with --strict."""
    with protected_source() as source, Broker(PROTECTED) as target:
        admin(source, "group", "reset", "workers", "--share", "-t", "orders", "--to-offset", "1", "--execute")

        def allow(side, resource, operation):
            admin(source if side == "old" else target, "acl", "add", "--allow", "mover", "--operation", operation, *RESOURCES[resource])

        for right in *rights_of_the_manual(), ("old", "groups", "DESCRIBE_CONFIGS"), ("new", "groups", "ALTER_CONFIGS"):
            allow(*right)
        for words, code in (["--strict"], 1), ([], 0):
            done = mirror(source, target, "--until-caught-up", *words, user="mover")
            assert done.returncode == code and "keeps only its start offsets" in done.stderr, done
        assert admin(target, "consume", "orders", "--share", "workers") == "2\n"
        allow("old", "cluster", "CLUSTER_ACTION")
        done = mirror(source, target, "--until-caught-up", "--strict", user="mover")
        assert done.returncode == 0, done


def test_with_a_queue_that_has_stored_no_start(source, target):
    """A share group that has not had a record yet gets what is written between the move and its first fetch."""
    admin(source, "produce", "jobs", text="before the group\n")
    options = "jobs", "--from", source.bootstrap, "--strict"
    with share_member(source, "workers", "jobs"):
        admin(target, "mirror", "--until-caught-up", *options)
    admin(target, "mirror", "finish", *options)
    admin(target, "produce", "jobs", text="after the move\n")
    with share_member(target, "workers", "jobs"):
        assert deliveries(target) == [(1, 1)]


def test_with_a_partition_without_a_start(source, target):
    """A partition in which a share group has stored no start, as in Kafka, keeps `finish` from opening, and loses no record."""
    admin(source, "produce", "jobs", text="job\n")
    with share_member(source, "workers", "jobs"):
        pass
    topics = [{"TopicName": "jobs", "Partitions": [{"PartitionIndex": 0, "StartOffset": -1}]}]
    with Connection(source.bootstrap) as link:
        assert link.call("AlterShareGroupOffsets", 0, {"GroupId": "workers", "Topics": topics})["ErrorCode"] == 0
    options = "jobs", "--from", source.bootstrap
    assert "no start offset in jobs:0" in run(target, "mirror", "--until-caught-up", *options).stderr
    refused = run(target, "mirror", "finish", *options)
    assert refused.returncode == 1 and "no start offset in jobs:0" in refused.stderr, refused
    admin(target, "mirror", "finish", "--accept-gaps", *options)
    assert deliveries(target) == [(0, 1)]


def test_with_deleted_start_offsets(source, target):
    """Start offsets that were deleted in the old cluster are named until they are deleted in the new one."""
    admin(source, "produce", "jobs", text="job\n")
    assert deliveries(source) == [(0, 1)]
    options = "jobs", "--from", source.bootstrap, "--strict"
    admin(target, "mirror", "--until-caught-up", *options)
    for broker, code in (source, 1), (target, 0):
        admin(broker, "group", "offsets", "workers", "--topic", "jobs", "--delete")
        done = run(target, "mirror", "finish", *options)
        assert done.returncode == code and ("only in the new cluster" in done.stderr) == bool(code), done


def test_with_a_refused_setting():
    """A setting of a group that the new cluster refuses is named, and the others are copied."""
    with Broker([*PROTECTED, "group.share.max.record.lock.duration.ms=90000"]) as source, Broker(PROTECTED) as target:
        admin(source, "produce", "jobs", text="job\n")
        admin(source, "config", "set", "--group", "workers", "share.record.lock.duration.ms=90000", "share.isolation.level=read_committed")
        assert deliveries(source) == [(0, 1)]
        assert "share.record.lock.duration.ms" in mirror(source, target, "--until-caught-up", user="admin").stderr
        assert "share.isolation.level" in admin(target, "config", "describe", "--group", "workers", "--changed")


def test_with_a_streams_group(source, target):
    """A streams group finds its offsets and its settings in the new cluster."""
    admin(source, "produce", "words", text="a\nb\nc\n")
    with streams_member(source, "counting", "words"):
        admin(source, "config", "set", "--group", "counting", "streams.session.timeout.ms=45678")
    admin(source, "group", "reset", "--create", "counting", "-t", "words", "--to-offset", "2", "--execute")
    admin(target, "mirror", "--until-caught-up", "words", "--from", source.bootstrap)
    assert "45678" in admin(target, "config", "describe", "--group", "counting")
    with streams_member(target, "counting", "words"):
        group, = json.loads(admin(target, "group", "describe", "counting", "--json"))
        assert (group["type"], group["lag"]) == ("streams", 1), group
