"""Controllers as separate processes, and who votes."""

from concurrent.futures import ThreadPoolExecutor

from lib.cluster import Cluster, Node

from .words import quorum

# What Apache Kafka's compose file for separate controllers says, without what is the same for all.
SHARED = (
    "inter.broker.listener.name=PLAINTEXT",
    "controller.listener.names=CONTROLLER",
    "listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
    "group.initial.rebalance.delay.ms=0",
)


def separated(ports: list[int], found: str) -> list[Node]:
    """Nodes 1 to 3 are controllers on these ports, 4 and 5 brokers; `found` is how they find each other."""
    controllers = [
        Node([*SHARED, found, "process.roles=controller", f"node.id={node}", f"listeners=CONTROLLER://127.0.0.1:{port}"])
        for node, port in enumerate(ports, 1)
    ]
    return controllers + [Node([*SHARED, found, "process.roles=broker", f"node.id={node}"]) for node in (4, 5)]


def started(nodes: list[Node]) -> Cluster:
    """Starts all nodes at the same time."""
    with ThreadPoolExecutor(len(nodes)) as pool:
        list(pool.map(Node.start, nodes))
    return Cluster(nodes)


def voters_are(node: Node, expected: list[int]) -> bool:
    """Whether these nodes vote, as this one knows."""
    return sorted(voter["ReplicaId"] for voter in quorum(node)["CurrentVoters"]) == expected


def voters(node: Node) -> dict[int, str]:
    """The voters with the ids of their data directories."""
    return {voter["ReplicaId"]: voter["ReplicaDirectoryId"] for voter in quorum(node)["CurrentVoters"]}
