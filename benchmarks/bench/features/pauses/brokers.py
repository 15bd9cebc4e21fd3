"""Three brokers of Strom or of Apache Kafka with default settings, each of which is also a controller."""
# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,misc"
import contextlib
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from conformance.lib.broker import connect
from lib.certificates import Certificates
from lib.cluster import Cluster, Node, free_ports, until
from lib.faults.links import Links

from ... import clusters

IDS: tuple[int, ...] = (1, 2, 3)
KAFKA_CLUSTER: str = "c3Ryb20tYmVuY2htYXJrcw"


class KafkaNode(Node):
    """A node of the Apache Kafka that is installed in the folder `program`."""

    def start(self) -> "KafkaNode":
        settings: Path = Path(self.home, "server.properties")
        settings.write_text("\n".join([*self.settings, f"log.dirs={self.data}"]), "utf-8")
        subprocess.run([f"{self.program}/bin/kafka-storage.sh", "format", "-c", settings, "-t", KAFKA_CLUSTER], check=True, capture_output=True)
        with open(f"{self.home}/log", "ab") as log:
            self.process: subprocess.Popen[bytes] = subprocess.Popen(
                [f"{self.program}/bin/kafka-server-start.sh", settings], stdout=log, stderr=log, start_new_session=self.has_own_session)
        self.pid: int = self.process.pid
        return self

    def end(self, *_: object) -> None:
        self.process.kill()
        self.process.wait()


class Brokers(Cluster):
    """Clients have a listener of their own. With `links`, the brokers reach each other through its proxies."""

    def __init__(self, run: Any, setting: str, certificates: Certificates | None, links: Links | None) -> None:
        super().__init__([])
        clients, peers, doors, controllers = (list(free_ports(3)) for _ in range(4))
        doors = doors if links else peers
        voters: str = ",".join(f"{number}@127.0.0.1:{port}" for number, port in zip(IDS, controllers))
        shared: list[str] = [
            "process.roles=broker,controller", f"controller.quorum.voters={voters}", "controller.listener.names=CONTROLLER",
            "inter.broker.listener.name=PEERS", *filter(None, [setting]),
            f"listener.security.protocol.map=CLIENTS:{'SSL' if certificates else 'PLAINTEXT'},PEERS:PLAINTEXT,CONTROLLER:PLAINTEXT"]
        if certificates:
            shared += ["ssl.keystore.type=PEM", f"ssl.keystore.location={certificates.broker()}"]
        for number, client, peer, door, controller in zip(IDS, clients, peers, doors, controllers):
            own: list[str] = [
                f"node.id={number}",
                f"listeners=CLIENTS://127.0.0.1:{client},PEERS://127.0.0.1:{peer},CONTROLLER://127.0.0.1:{controller}",
                f"advertised.listeners=CLIENTS://127.0.0.1:{client},PEERS://127.0.0.1:{door}"]
            node: Node = (KafkaNode if run.broker.kafka else Node)(shared + own, port=client, place=run.place)
            node.program, node.node = run.broker.kafka or run.broker.program, number
            self.nodes.append(node)
            if links:
                links.add(number, node, door, peer)
        #: The listeners without TLS, by the brokers' ids.
        self.plain: dict[int, str] = {number: f"127.0.0.1:{port}" for number, port in zip(IDS, peers)}

    @property
    def controller(self) -> int:
        asked: dict[str, Any] = {"Topics": [{"TopicName": "__cluster_metadata", "Partitions": [{"PartitionIndex": 0}]}]}
        with connect(to=self.plain[1]) as connection:
            return int(connection.call("DescribeQuorum", 0, asked)["Topics"][0]["Partitions"][0]["LeaderId"])

    def coordinator(self, transactional_id: str) -> int:
        with connect(to=self.plain[1]) as connection:
            return int(connection.call("FindCoordinator", 1, {"Key": transactional_id, "KeyType": 1})["NodeId"])

    def create(self, topic: str, partitions: int, replicas: int) -> None:
        """Creates a topic whose partitions the brokers lead in turn."""
        places: list[dict[str, Any]] = [
            {"PartitionIndex": index, "BrokerIds": [leader(index + step * (1 + index // 3 % 2)) for step in range(replicas)]}
            for index in range(partitions)]
        wish: dict[str, Any] = {"Name": topic, "NumPartitions": -1, "ReplicationFactor": -1, "Assignments": places,
                                "Configs": [{"Name": "min.insync.replicas", "Value": str(max(replicas - 1, 1))}]}
        with connect(to=self.plain[1]) as connection:
            answer: Any = connection.call("CreateTopics", 4, {"timeoutMs": 60000, "Topics": [wish]}, timeout=65)
        assert answer["Topics"][0]["ErrorCode"] == 0, answer
        for address in self.plain.values():
            until(lambda address=address: len(clusters.partitions_of(address, topic)) == partitions, f"{topic} on each broker", 60, 0.1)


def leader(partition: int) -> int:
    """The broker that leads a partition before the fault."""
    return IDS[partition % len(IDS)]


@contextlib.contextmanager
def running(run: Any, given: Any) -> Iterator[tuple[Brokers, str | None, Links | None]]:
    """The brokers, the file of their certificates' authority, and their links."""
    with contextlib.ExitStack() as stack:
        certificates: Certificates | None = Certificates(stack.enter_context(tempfile.TemporaryDirectory())) if given.tls else None
        links: Links | None = stack.enter_context(contextlib.closing(Links())) if given.fault == "cut" else None
        brokers: Brokers = stack.enter_context(Brokers(run, given.setting, certificates, links))
        brokers.start()
        for address in brokers.plain.values():
            until(lambda address=address: len(clusters.ids(address)) == len(IDS), "three brokers", 180, 0.2)
        yield brokers, certificates and certificates.authority, links
