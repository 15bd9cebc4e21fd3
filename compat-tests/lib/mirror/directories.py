"""Makes data directories as Apache Kafka writes them."""

import base64
import struct
from pathlib import Path

from conformance.lib import wire
from lib.cluster import Node

DIRECTORY_ID = bytes(range(1, 17))
FIRST_SNAPSHOT = f"__cluster_metadata-0/{0:020}-{0:010}.checkpoint"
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


def format_as_kafka(directory, standalone=False, metadata_version=29, levels=(("share.version", 1),)):
    """Does what `kafka-storage format --add-scram` does; above level 30, as in Kafka 4.4 (KIP-1170)."""
    root = Path(directory)
    root.mkdir()
    identity = base64.urlsafe_b64encode(DIRECTORY_ID).decode().rstrip("=")
    (root / "meta.properties").write_text(f"cluster.id={identity}\ndirectory.id={identity}\nnode.id=1\nversion=1\n")
    user = metadata_record(11, sized(b"alice") + b"\1" + sized(bytes(32)) * 3 + struct.pack(">i", 4096))
    records = [feature("metadata.version", metadata_version), *(feature(*each) for each in levels), user]

    def snapshot(controls, data):
        body = wire.batch(data, base_offset=len(controls), leader_epoch=0) if data else b""
        return control(0, *controls) + body + control(len(controls) + len(data), FOOTER)

    controls = [HEADER]
    if standalone:
        endpoint = sized(b"CONTROLLER") + sized(b"127.0.0.1") + struct.pack(">Hx", 0)
        voters = struct.pack(">hBi16sB", 0, 2, 1, DIRECTORY_ID, 2) + endpoint + struct.pack(">hh3x", 0, 1)
        controls += [(5, struct.pack(">hhx", 0, 1)), (6, voters)]
    if metadata_version <= 30:
        (root / "bootstrap.checkpoint").write_bytes(snapshot([HEADER], records))
        records = []
    if standalone or records:
        (root / FIRST_SNAPSHOT).parent.mkdir()
        (root / FIRST_SNAPSHOT).write_bytes(snapshot(controls, records))


def node_at_level_0(settings=()):
    """A first node that has not started yet. Its cluster will have only the feature levels of Kafka 4.2."""
    node = Node([*settings, "strom.feature.upgrade.enable=false"])
    names = {"group.version": 1, "transaction.version": 2, "eligible.leader.replicas.version": 1}
    format_as_kafka(node.data, levels=names.items())
    return node


def append_metadata(directory, records):
    """Adds records to the metadata log of a stopped broker."""
    log = max(Path(directory, "__cluster_metadata-0").glob("*.log"))
    last = wire.batches(log.read_bytes())[-1]
    end = last.base_offset + last.last_offset_delta + 1
    log.write_bytes(log.read_bytes() + wire.batch(records, base_offset=end, leader_epoch=last.leader_epoch))
    Path(directory, ".kafka_cleanshutdown").unlink()


def as_kafka(directory, features=()):
    """Removes what only Strom writes, and finalizes features; Kafka finds the producers' states in the records."""
    for path in Path(directory).rglob("*"):
        if path.name in ("clock-checkpoint", ".reserve", "strom.gaps") or path.suffix == ".snapshot":
            path.unlink()
    properties = Path(directory, "meta.properties")
    lines = [line for line in properties.read_text().splitlines() if not line.startswith("strom.")]
    properties.write_text("\n".join(["#", *lines, ""]))
    if features:
        append_metadata(directory, features)
