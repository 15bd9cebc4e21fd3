"""Controllers and brokers as separate processes, and clusters that form from addresses alone."""

import os
import signal
from concurrent.futures import ThreadPoolExecutor

from conformance.lib.broker import connect
from lib.cluster import Cluster, Node, free_ports, until

from .controllers import SHARED, separated, started, voters_are
from .words import NAMES, await_voters, brokers, consume, create, known, produce, quorum

CLUSTER_ID = "4L6g3nShT-eMCtK--X86sw"


def test_separate_controllers() -> None:
    """Three controllers and two brokers as in Kafka's compose file, with CLUSTER_ID and without."""
    for given in (CLUSTER_ID, None):
        os.environ |= {"CLUSTER_ID": given} if given else {}
        try:
            ports = list(free_ports(3))
            voters = ",".join(f"{node}@127.0.0.1:{port}" for node, port in enumerate(ports, 1))
            with started(separated(ports, f"controller.quorum.voters={voters}")) as cluster:
                assert {node.cluster for node in cluster.nodes} == {given or cluster.nodes[0].cluster}
                use(cluster)
                lose_controller(cluster)
        finally:
            os.environ.pop("CLUSTER_ID", None)


def use(cluster: Cluster) -> None:
    """Brokers serve clients, controllers take no part in that, and each broker passes requests on."""
    workers = [node for node in cluster.nodes if node.node > 3]
    until(lambda: all(brokers(node) == [4, 5] for node in workers), "two brokers")
    until(lambda: voters_are(workers[0], [1, 2, 3]), "three voters")
    for maker, user in (workers, workers[::-1]):
        name = next(NAMES)
        with connect(to=maker.bootstrap) as connection:
            assert create(connection, name, on=[4, 5]) == 0
        known(user, name, 2)
        produce(user, name, 2)
        consume(maker, name, 2)
    with connect(to=cluster.nodes[0].bootstrap) as connection:
        answer = connection.call("DescribeCluster", 1, {"EndpointType": 2})
        assert [each["BrokerId"] for each in answer["Brokers"]] == [1, 2, 3], answer


def lose_controller(cluster: Cluster) -> None:
    """Two controllers of three decide; so do all after a restart."""
    (worker,) = (node for node in cluster.nodes if node.node == 4)
    leader = cluster.node(quorum(worker)["LeaderId"])
    leader.end(signal.SIGKILL)
    with connect(to=worker.bootstrap) as connection:
        assert create(connection, next(NAMES), on=[4, 5]) == 0
    leader.start()
    with ThreadPoolExecutor() as pool:
        list(pool.map(Node.end, cluster.nodes))
        list(pool.map(Node.start, cluster.nodes))
    use(cluster)


def test_bootstrap_servers_form_a_cluster() -> None:
    """New nodes that have only controller.quorum.bootstrap.servers form one cluster, with CLUSTER_ID and without."""
    for given in (None, CLUSTER_ID):
        os.environ |= {"CLUSTER_ID": given} if given else {}
        try:
            ports = list(free_ports(3))
            found = "controller.quorum.bootstrap.servers=" + ",".join(f"127.0.0.1:{port}" for port in ports)
            with started(separated(ports, found)) as cluster:
                assert {node.cluster for node in cluster.nodes} == {given or cluster.nodes[0].cluster}
                use(cluster)
            ports = list(free_ports(3))
            found = "controller.quorum.bootstrap.servers=" + ",".join(f"127.0.0.1:{port}" for port in ports)
            nodes = [Node([found, f"node.id={node}"], port=port) for node, port in enumerate(ports, 1)]
            with started(nodes) as cluster:
                assert {node.cluster for node in cluster.nodes} == {given or cluster.nodes[0].cluster}
                await_voters(cluster)
                newcomer(cluster, found)
        finally:
            os.environ.pop("CLUSTER_ID", None)


def newcomer(cluster: Cluster, found: str) -> None:
    """A node that starts later with the same setting finds the cluster; so does one that has lost all it had."""
    os.environ.pop("CLUSTER_ID", None)
    fourth = Node([found, "node.id=4"]).start()
    cluster.nodes.append(fourth)
    assert fourth.cluster == cluster.nodes[0].cluster
    until(lambda: all(brokers(node) == [1, 2, 3, 4] for node in cluster.nodes), "four brokers")
    assert voters_are(fourth, [1, 2, 3])


def test_server_properties_of_kafka() -> None:
    """Apache Kafka's own server.properties, which names this node alone, starts a broker; others join it later."""
    client, controllers = free_ports(2)
    settings = [
        *SHARED,
        "process.roles=broker,controller",
        "node.id=1",
        f"controller.quorum.bootstrap.servers=localhost:{controllers}",
        f"listeners=PLAINTEXT://:{client},CONTROLLER://:{controllers}",
        f"advertised.listeners=PLAINTEXT://localhost:{client},CONTROLLER://localhost:{controllers}",
    ]
    with started([Node(settings)]) as cluster:
        # Kafka's tools with --bootstrap-controller ask only those who are listed.
        with connect(to=f"localhost:{controllers}") as connection:
            listed = connection.call("DescribeCluster", 1, {"EndpointType": 2})["Brokers"]
        assert [(each["BrokerId"], each["Host"], each["Port"]) for each in listed] == [(1, "localhost", controllers)]
        found = f"controller.quorum.bootstrap.servers=localhost:{controllers}"
        for node in (4, 5):
            cluster.nodes.append(Node([*SHARED, found, "process.roles=broker", f"node.id={node}"]).start())
        until(lambda: all(brokers(node) == [1, 4, 5] for node in cluster.nodes), "three brokers")
        assert {node.cluster for node in cluster.nodes} == {cluster.nodes[0].cluster}
        assert voters_are(cluster.nodes[0], [1]), "a node that is only a broker votes"
