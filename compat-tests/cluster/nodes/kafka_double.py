"""Plays a broker of Apache Kafka 4.2 towards Strom's nodes, with the answers that the real one gives."""

import contextlib
import socketserver
import struct
import threading
import uuid

from conformance.lib import wire
from conformance.lib.broker import connect
from lib.cluster import Cluster, Node, until
from lib.mirror.directories import node_at_level_0

FEATURES = {
    "metadata.version": (7, 29),
    "kraft.version": (0, 1),
    "group.version": (0, 1),
    "transaction.version": (0, 2),
    "eligible.leader.replicas.version": (0, 1),
}
OFFSET_OUT_OF_RANGE = 1
SETTINGS = ["broker.session.timeout.ms=300000"]


class KafkaDouble(socketserver.ThreadingTCPServer):
    """Registers at a controller. Each partition that it leads starts at `START`, inside its only batch."""

    START = 7
    daemon_threads = True

    def __init__(self, node: int, controller: Node):
        super().__init__(("127.0.0.1", 0), Answers)
        self.node, self.controller, self.epoch, self.directory = node, controller, -1, uuid.uuid4()
        self.listener, self.features = "PLAINTEXT", FEATURES
        self.fetched: set[int] = set()
        self.ended = threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def __exit__(self, *_: object) -> None:
        self.ended.set()
        self.shutdown()
        self.server_close()

    def ask(self, name: str, version: int, **fields) -> dict:
        with connect(to=self.controller.bootstrap) as connection:
            return connection.call(name, version, {"BrokerId": self.node, **fields})

    def register(self, is_clean: bool = True) -> int:
        """Registers a new incarnation, and returns the error code."""
        answer = self.ask(
            "BrokerRegistration", 4, ClusterId=self.controller.cluster, IncarnationId=uuid.uuid4(),
            Listeners=[{"Name": self.listener, "Host": "127.0.0.1", "Port": self.server_address[1]}],
            Features=[
                {"Name": name, "MinSupportedVersion": low, "MaxSupportedVersion": high}
                for name, (low, high) in self.features.items()
            ],
            LogDirs=[self.directory], PreviousBrokerEpoch=self.epoch if is_clean else -1,
        )
        self.epoch = answer["BrokerEpoch"]
        return answer["ErrorCode"]

    def beat(self, version: int = 1, **fields) -> dict:
        return self.ask("BrokerHeartbeat", version, BrokerEpoch=self.epoch, CurrentMetadataOffset=1 << 40, **fields)

    def start(self, is_clean: bool = True) -> None:
        assert self.register(is_clean) == 0
        assert not self.beat()["IsFenced"]

    def stop(self) -> None:
        until(lambda: self.beat(WantShutDown=True)["ShouldShutDown"], "the controlled shutdown")


class Answers(socketserver.StreamRequestHandler):
    """One connection of a node."""

    def handle(self) -> None:
        with contextlib.suppress(OSError):
            while size := self.rfile.read(4):
                frame = self.rfile.read(int.from_bytes(size, "big"))
                key, version, number, length = struct.unpack_from(">hhih", frame)
                api = wire.api(key)
                respond = self.answers()[api.name]
                body = api.encode_response(version, respond(api.decode_request(version, frame[11 + length:])))
                reply = struct.pack(">i", number) + (b"" if api.name == "ApiVersions" else b"\0") + body
                self.wfile.write(struct.pack(">i", len(reply)) + reply)

    def answers(self) -> dict:
        return {"ApiVersions": self.versions, "Fetch": self.fetch, "ListOffsets": self.starts}

    def versions(self, _: dict) -> dict:
        return {"ApiKeys": [{"ApiKey": key, "MaxVersion": most} for key, most in ((1, 17), (2, 9), (18, 4))]}

    def starts(self, request: dict) -> dict:
        start = [{"PartitionIndex": 0, "Offset": KafkaDouble.START}]
        return {"Topics": [{"Name": topic["Name"], "Partitions": start} for topic in request["Topics"]]}

    def fetch(self, request: dict) -> dict:
        self.server.ended.wait(0.05)
        return {"Responses": [
            {"TopicId": topic["TopicId"], "Partitions": [self.read(topic["Partitions"][0]["FetchOffset"])]}
            for topic in request["Topics"]
        ]}

    def read(self, offset: int) -> dict:
        start = KafkaDouble.START
        self.server.fetched.add(offset)
        if offset < start:
            return {"ErrorCode": OFFSET_OUT_OF_RANGE, "HighWatermark": -1, "LogStartOffset": -1}
        records = wire.batch([b"deleted", b"kept"], base_offset=start - 1, leader_epoch=0) if offset == start else b""
        return {"HighWatermark": start, "LogStartOffset": start, "Records": records}


@contextlib.contextmanager
def beside_kafka(*settings: str):
    """Strom is node 1 and the controller, and Kafka node 2."""
    with Cluster([node_at_level_0([*SETTINGS, *settings]).start()]) as cluster, KafkaDouble(2, cluster.nodes[0]) as kafka:
        kafka.start()
        yield cluster, cluster.nodes[0], kafka


def call(node: Node, name: str, version: int, **fields) -> dict:
    with connect(to=node.bootstrap) as connection:
        return connection.call(name, version, fields)


def own_levels(node: Node) -> set[str]:
    answer = call(node, "ApiVersions", 4, ClientSoftwareName="test", ClientSoftwareVersion="1")
    return {each["Name"] for each in answer["FinalizedFeatures"] if each["Name"].startswith("strom.")}
