"""Data directories with what Apache Kafka 4.2.1 and later write and Strom does not."""

import base64
import json
import shutil
import signal
import struct
from pathlib import Path

import pytest
from lib.cluster import Cluster, Node
from lib.commands import run, strom
from lib.mirror.directories import (
    DIRECTORY_ID,
    FIRST_SNAPSHOT,
    append_metadata,
    as_kafka,
    feature,
    format_as_kafka,
    metadata_record,
    node_at_level_0,
    sized,
)

KEEP_ALL = "log.retention.hours=-1"
AUTHORIZER = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer"


def says(*words):
    done = run(*words, seconds=30)
    return done.stdout + done.stderr


def levels(broker):
    return {row["feature"]: row["level"] for row in json.loads(strom(broker, "cluster", "features", "--json"))}


@pytest.mark.parametrize("level, reached", [(29, 30), (33, 33)])
def test_formatted_users(level, reached):
    """The users and levels of a formatted directory reach all nodes, with either kind of quorum."""
    for standalone in (True, False):
        first = Node([])
        format_as_kafka(first.data, standalone, level)
        with Cluster([first.start()]) as cluster:
            assert "alice" in says("user", "list", "-b", first.bootstrap), standalone
            second = cluster.join()
            assert "alice" in says("user", "list", "-b", second.bootstrap), standalone
            assert levels(second)["metadata.version"] == reached
            log = min(Path(second.data, "__cluster_metadata-0").glob("*.log"))
            assert b"alice" in log.read_bytes(), standalone


def test_growth_after_a_takeover(cluster_of):
    """Another node joins after a takeover, with the features that Kafka has finalized."""
    cluster = cluster_of(1)
    first = cluster.nodes[0]
    first.end()
    as_kafka(first.data, [feature("share.version", 1), feature("streams.version", 1)])
    first.settings.append(KEEP_ALL)
    first.start()
    cluster.join()


def test_a_takeover_needs_a_retention(broker):
    """The retention is in Kafka's settings. Neither its absence nor a file that is not Kafka's stands for seven days."""
    broker.end()
    as_kafka(broker.data)
    settings = Path(broker.home, "server.properties")
    settings.write_text(f"log.dirs={broker.data}\n")
    for words in ["serve", "--port", "0", "--data-dir", broker.data], ["log", "check", "--config", settings]:
        assert "its retention is not known" in says(*words), words
    assert "strom." not in Path(broker.data, "meta.properties").read_text()
    settings.write_text(f"log.dirs={broker.data}\nprocess.roles=broker,controller\nnode.id=1\n")
    assert "can start on it" in says("log", "check", "--config", settings)
    broker.settings.append(KEEP_ALL)
    broker.start().end()
    assert "its retention is not known" in says("serve", "--port", "0", "--data-dir", broker.data), "the second start"
    Path(broker.data, "needs-retention").unlink()
    broker.settings.remove(KEEP_ALL)
    broker.start()


def test_directory_of_4_3():
    """A directory of Kafka 4.3 is taken over, with the records of cordons; so is one that it has only formatted."""
    def uuids(tag, *ids):
        return bytes([tag, 1 + 16 * len(ids), 1 + len(ids)]) + b"".join(ids)

    with node_at_level_0() as broker:
        assert "orders" in says("topic", "create", "orders", "-b", broker.bootstrap)
        broker.end()
        text = Path(broker.data, "meta.properties").read_text()
        own = base64.urlsafe_b64decode(text.split("directory.id=")[1].split()[0] + "==")
        registration = struct.pack(">i?16sq", 1, False, DIRECTORY_ID, 1000) + b"\1\1\0\0\0"
        change = struct.pack(">iq", 1, 1000)
        as_kafka(broker.data, [
            feature("metadata.version", 30), metadata_record(0, registration, 4, b"\2" + uuids(0, own) + uuids(1)),
            metadata_record(17, change, 3, b"\1" + uuids(3, own)),
            metadata_record(4, b"\4" + sized(b"1") + sized(b"cordoned.log.dirs") + sized(b"*")),
        ])
        broker.settings.append(KEEP_ALL)
        broker.start()
        assert "orders" in says("topic", "list", "-b", broker.bootstrap)
        assert "cordoned" in says("topic", "create", "more", "-b", broker.bootstrap)
    first = Node([])
    format_as_kafka(first.data, metadata_version=30)
    with Cluster([first.start()]) as cluster:
        assert "4.3-IV0" in says("cluster", "features", "-b", cluster.join().bootstrap)


def test_directory_of_4_4():
    """It is taken over at its level, with its ACLs for networks, and without a controller that Kafka has unregistered."""
    def allow(number, host):
        return metadata_record(18, bytes([number]) * 16 + b"\2" + sized(b"t") + b"\3" + sized(b"User:*") + sized(host) + b"\2\3")

    with node_at_level_0([AUTHORIZER, "super.users=User:ANONYMOUS"]) as broker:
        broker.end()
        controller = struct.pack(">i", 2)
        as_kafka(broker.data, [
            allow(1, b"10.1.0.0/16"), feature("metadata.version", 33), feature("share.version", 2), allow(2, b"10.2.0.0/16"),
            metadata_record(27, controller + DIRECTORY_ID + b"\0\1\1"), metadata_record(29, controller),
        ])
        broker.settings.append(KEEP_ALL)
        broker.start()
        strom(broker, "cluster", "upgrade")
        assert levels(broker).items() >= {"metadata.version": 33, "share.version": 2, "strom.cluster.version": 6}.items()
        acls = json.loads(strom(broker, "acl", "list", "--json"))
        assert {acl["host"]: "warning" in acl for acl in acls} == {"10.1.0.0/16": True, "10.2.0.0/16": False}


def test_first_snapshot_that_the_log_lacks(broker):
    """Version 0.5.0 has worked with the users and levels that Kafka 4.4 formats, and has not appended them to its log."""
    broker.end()
    append_metadata(broker.data, [feature("metadata.version", 0)])
    format_as_kafka(f"{broker.home}/new", metadata_version=33)
    shutil.copy(Path(broker.home, "new", FIRST_SNAPSHOT), Path(broker.data, FIRST_SNAPSHOT))
    assert "alice" in strom(broker.start(), "user", "list")


def test_newer_record(broker):
    """A record that came after Kafka 4.4 is refused by its type."""
    broker.end()
    as_kafka(broker.data, [metadata_record(30, struct.pack(">i", 2))])
    assert "type 30 in version 0" in says("serve", "--port", "0", "--data-dir", broker.data)


def test_newer_format(broker):
    """The directory of a newer Kafka is refused, used or only formatted."""
    broker.end()
    as_kafka(broker.data, [feature("metadata.version", 99)])
    format_as_kafka(f"{broker.home}/new", metadata_version=99)
    for directory in (broker.data, f"{broker.home}/new"):
        assert "metadata.version 99" in says("log", "check", directory), directory
        assert "metadata.version 99" in says("serve", "--port", "0", "--data-dir", directory), directory
        assert "strom." not in Path(directory, "meta.properties").read_text()


def test_left_alone(cluster_of):
    """The directory of a Kafka with other nodes is refused without a trace, also beside Strom's own metadata log."""
    cluster = cluster_of(2)
    node = cluster.nodes[0]
    node.end(signal.SIGKILL)
    whole, logs = Path(node.home, "whole"), Path(node.home, "logs")
    shutil.copytree(node.data, whole, ignore=shutil.ignore_patterns(".lock"))
    as_kafka(whole)
    (whole / "__cluster_metadata-0").chmod(0o755)
    (logs / "orders-0").mkdir(parents=True)
    (logs / "meta.properties").write_text(f"cluster.id={node.cluster}\nnode.id=1\nversion=1\n")

    def state():
        paths = [whole, logs, *whole.rglob("*"), *logs.rglob("*")]
        return {path: (path.stat().st_mode, path.stat().st_mtime_ns) for path in paths}

    before = state()
    for data, metadata in ((whole, whole), (logs, whole), (logs, node.data)):
        told = says("serve", "--port", "0", "--data-dir", data, "--override", f"metadata.log.dir={metadata}")
        assert "Apache Kafka with other nodes (2)" in told, told
        assert state() == before, (data, metadata)
