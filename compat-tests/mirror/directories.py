"""Data directories with what Apache Kafka 4.2.1 and later write and Strom does not."""

import base64
import shutil
import signal
import struct
import subprocess
from pathlib import Path

from conformance.lib import wire
from lib.cluster import Cluster, Node
from lib.strom import Broker, binary

DIRECTORY_ID = bytes(range(1, 17))
HEADER, FOOTER = (3, bytes(11)), (4, bytes(3))


def sized(data):
    return wire.uvarint(len(data) + 1) + data


def metadata_record(kind, fields, version=0, tags=b"\0"):
    return bytes([1, kind, version]) + fields + tags


def feature(name, level):
    return metadata_record(12, sized(name.encode()) + struct.pack(">h", level))


def control(offset, *records):
    keys = [struct.pack(">hh", 0, kind) for kind, _ in records]
    return wire.batch([value for _, value in records], keys=keys, control=True, base_offset=offset, leader_epoch=0)


def format_as_kafka(directory, standalone=False, metadata_version=29):
    """Does what `kafka-storage format --add-scram` does."""
    root = Path(directory)
    root.mkdir()
    identity = base64.urlsafe_b64encode(DIRECTORY_ID).decode().rstrip("=")
    (root / "meta.properties").write_text(f"cluster.id={identity}\ndirectory.id={identity}\nnode.id=1\nversion=1\n")
    user = metadata_record(11, sized(b"alice") + b"\1" + sized(bytes(32)) * 3 + struct.pack(">i", 4096))
    records = [feature("metadata.version", metadata_version), feature("share.version", 1), user]
    body = wire.batch(records, base_offset=1, leader_epoch=0)
    (root / "bootstrap.checkpoint").write_bytes(control(0, HEADER) + body + control(4, FOOTER))
    if standalone:
        endpoint = sized(b"CONTROLLER") + sized(b"127.0.0.1") + struct.pack(">Hx", 0)
        voters = struct.pack(">hBi16sB", 0, 2, 1, DIRECTORY_ID, 2) + endpoint + struct.pack(">hh3x", 0, 1)
        snapshot = root / "__cluster_metadata-0" / f"{0:020}-{0:010}.checkpoint"
        snapshot.parent.mkdir()
        snapshot.write_bytes(control(0, HEADER, (5, struct.pack(">hhx", 0, 1)), (6, voters)) + control(3, FOOTER))


def as_kafka(directory, features=()):
    """Removes what only Strom writes, and finalizes features; Kafka finds the producers' states in the records."""
    for path in Path(directory).rglob("*"):
        if path.name in ("clock-checkpoint", ".reserve", "strom.gaps") or path.suffix == ".snapshot":
            path.unlink()
    properties = Path(directory, "meta.properties")
    lines = [line for line in properties.read_text().splitlines() if not line.startswith("strom.")]
    properties.write_text("\n".join(["#", *lines, ""]))
    if features:
        log = max(Path(directory, "__cluster_metadata-0").glob("*.log"))
        last = wire.batches(log.read_bytes())[-1]
        end = last.base_offset + last.last_offset_delta + 1
        log.write_bytes(log.read_bytes() + wire.batch(features, base_offset=end, leader_epoch=last.leader_epoch))
        Path(directory, ".kafka_cleanshutdown").unlink()


def says(*words):
    done = subprocess.run([binary(), *words], capture_output=True, text=True, timeout=30)
    return done.stdout + done.stderr


def formatted_users():
    """The users of a formatted directory reach all nodes, with either kind of quorum."""
    for standalone in (True, False):
        first = Node([])
        format_as_kafka(first.data, standalone)
        with Cluster([first.start()]) as cluster:
            assert "alice" in says("user", "list", "-b", first.bootstrap), standalone
            assert "alice" in says("user", "list", "-b", cluster.join().bootstrap), standalone


def grows():
    """Another node joins after a takeover, with the features that Kafka has finalized."""
    with Cluster.joined(1) as cluster:
        first = cluster.nodes[0]
        first.end()
        as_kafka(first.data, [feature("share.version", 1), feature("streams.version", 1)])
        first.start()
        cluster.join()


def of_4_3():
    """A directory of Kafka 4.3 is taken over, with the records of cordons; so is one that it has only formatted."""
    def uuids(tag, *ids):
        return bytes([tag, 1 + 16 * len(ids), 1 + len(ids)]) + b"".join(ids)

    with Broker(["strom.feature.upgrade.enable=false"]) as broker:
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
        broker.start()
        assert "orders" in says("topic", "list", "-b", broker.bootstrap)
        assert "cordoned" in says("topic", "create", "more", "-b", broker.bootstrap)
    first = Node([])
    format_as_kafka(first.data, metadata_version=30)
    with Cluster([first.start()]) as cluster:
        assert "4.3-IV0" in says("cluster", "features", "-b", cluster.join().bootstrap)


def newer_record():
    """A record of Kafka 4.4 is refused by its type, and the levels that 4.4 formats into the first snapshot by name."""
    with Broker() as broker:
        broker.end()
        as_kafka(broker.data, [metadata_record(29, struct.pack(">i", 2))])
        assert "type 29 in version 0" in says("serve", "--port", "0", "--data-dir", broker.data)
        new = Path(broker.home, "new")
        format_as_kafka(new, metadata_version=33)
        (new / "__cluster_metadata-0").mkdir()
        (new / "bootstrap.checkpoint").rename(new / "__cluster_metadata-0" / f"{0:020}-{0:010}.checkpoint")
        assert "metadata.version 33" in says("serve", "--port", "0", "--data-dir", new)


def newer_format():
    """The directory of a newer Kafka is refused, used or only formatted."""
    with Broker() as broker:
        broker.end()
        as_kafka(broker.data, [feature("metadata.version", 99)])
        format_as_kafka(f"{broker.home}/new", metadata_version=99)
        for directory in (broker.data, f"{broker.home}/new"):
            assert "metadata.version 99" in says("log", "check", directory), directory
            assert "metadata.version 99" in says("serve", "--port", "0", "--data-dir", directory), directory
            assert "strom." not in Path(directory, "meta.properties").read_text()


def left_alone():
    """The directory of a Kafka with other nodes is refused without a trace, also beside Strom's own metadata log."""
    with Cluster.joined(2) as cluster:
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


CASES = [formatted_users, grows, of_4_3, newer_record, newer_format, left_alone]
