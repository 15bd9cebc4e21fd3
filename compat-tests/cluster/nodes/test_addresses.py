"""Nodes that return with other addresses, and nodes that wait for others."""

import os
import subprocess
from contextlib import ExitStack

from conformance.lib.broker import connect
from lib.cluster import Cluster, Node, until
from lib.strom import binary

from .leaders import cut_power
from .processes import Process, folder, reserved_port
from .replicas import copied, strom
from .words import NAMES, await_voters, controller, create, produce

HERE = os.path.dirname(os.path.abspath(__file__))
# Elections and changes of addresses take less time.
QUICK = ["controller.quorum.election.timeout.ms=300", "controller.quorum.fetch.timeout.ms=1000"]


class NameServer:
    """Gives nodes the addresses of names that end in .test."""

    def __init__(self, stack: ExitStack):
        home = folder(stack)
        subprocess.run(["cc", "-shared", "-fPIC", "-o", f"{home}/names.so", f"{HERE}/names.c"], check=True)
        self.path = f"{home}/names"
        self.variables = {"LD_PRELOAD": f"{home}/names.so", "NAMES": self.path}

    def publish(self, addresses: dict[str, str]) -> None:
        with open(f"{self.path}.new", "w", encoding="ascii") as names:
            names.writelines(f"{name} {address}\n" for name, address in addresses.items())
        os.rename(f"{self.path}.new", self.path)


def test_voters_return_on_new_ports() -> None:
    """All voters return on new ports, and two of them are told of the third; then they exchange their ports."""
    with ExitStack() as stack:
        first = Node(QUICK, port=reserved_port(stack)).start()
        cluster = stack.enter_context(Cluster([first]))
        for _number in range(2):
            cluster.nodes.append(Node(QUICK, ["--join", first.bootstrap], reserved_port(stack)).start())
        await_voters(cluster)
        name = next(NAMES)
        strom(first, "topic", "create", name)
        cut_power(cluster.nodes)
        for node in cluster.nodes:
            node.port = reserved_port(stack)
        for node in cluster.nodes[1:]:
            node.arguments = ["--join", first.bootstrap]
        cluster.start()
        until(lambda: copied(first, name, {1, 2, 3}), "all in sync")

        def knows_only_new_addresses(node: Node) -> bool:
            with open(f"{node.data}/cluster-nodes", encoding="ascii") as nodes:
                return set(nodes.read().split()) == {other.bootstrap for other in cluster.others(node.node)}

        until(lambda: all(map(knows_only_new_addresses, cluster.nodes)), "the new ports in the metadata log")
        await_voters(cluster)
        cut_power(cluster.nodes)
        ports = [node.port for node in cluster.nodes]
        for node, port in zip(cluster.nodes, ports[1:] + ports[:1], strict=True):
            node.port, node.arguments = port, []
        cluster.start()
        until(lambda: copied(first, name, {1, 2, 3}), "all in sync")
        produce(first, name, 1)


def test_listeners_are_advertised_by_their_host_names() -> None:
    """Alone and in a cluster, for clients and for controllers. Certificates and Kerberos principals have only these names."""
    with ExitStack() as stack:
        names = NameServer(stack)
        names.publish({"alone.test": "127.0.0.1", "first.test": "127.0.0.1"})
        alone, first, second, quorum = (reserved_port(stack) for _ in range(4))
        common = ["controller.listener.names=CONTROLLER", f"controller.quorum.voters=1@127.0.0.1:{quorum}"]
        nodes = [Process(stack, settings, variables=names.variables) for settings in (
            [f"listeners=PLAINTEXT://alone.test:{alone}"],
            [*common, "node.id=1", f"listeners=PLAINTEXT://first.test:{first},CONTROLLER://first.test:{quorum}"],
            [*common, "node.id=2", "process.roles=broker", f"listeners=PLAINTEXT://localhost:{second}"],
        )]
        until(lambda: all(node.says("strom ready kafka=127.0.0.1:") for node in nodes), "the ready lines")

        def hosts(port: int, kind: int = 1) -> list[str]:
            with connect(to=f"127.0.0.1:{port}") as connection:
                return sorted(node["Host"] for node in connection.call("DescribeCluster", 1, {"EndpointType": kind})["Brokers"])

        assert hosts(alone) == ["alone.test"]
        until(lambda: hosts(second) == ["127.0.0.1", "first.test"], "the default listener's address, and the other's name")
        until(lambda: hosts(quorum, 2) == ["first.test"], "the name of the controller")


def test_stale_names() -> None:
    """Three pods get each other's IP addresses while the name server still gives the old ones."""
    with ExitStack() as stack:
        names, port = NameServer(stack), reserved_port(stack)
        data = {node: f"{folder(stack)}/data" for node in (1, 2, 3)}
        voters = ",".join(f"{node}@pod{node}.test:{port}" for node in data)

        def start(hosts: dict[int, str]) -> list[Process]:
            return [
                Process(stack, [
                    *QUICK, f"node.id={node}", f"controller.quorum.voters={voters}",
                    f"listeners=PLAINTEXT://{host}:{port}", f"advertised.listeners=PLAINTEXT://pod{node}.test:{port}",
                ], data[node], names.variables)
                for node, host in hosts.items()
            ]

        def publish(hosts: dict[int, str]) -> None:
            names.publish({f"pod{node}.test": host for node, host in hosts.items()})

        old, new = ({node: f"127.0.0.{10 + (node + turn) % 3}" for node in data} for turn in (0, 1))
        publish(old)
        pods = start(old)
        until(lambda: all(pod.says("strom ready") for pod in pods), "a cluster")
        for pod in pods:
            pod.process.kill()
        for pod in pods:
            pod.process.wait()
        pods = start(new)
        until(lambda: all(pod.says("is not there: node") for pod in pods), "lines about the wrong nodes")
        publish(new)
        until(lambda: all(pod.says("strom ready") for pod in pods), "the cluster again")


def test_a_waiting_node_says_why() -> None:
    """A node that waits says for whom, and why: at its start, and at its stop."""
    with ExitStack() as stack:
        names = NameServer(stack)
        cluster = stack.enter_context(Cluster.joined(3, ["controller.quorum.fetch.timeout.ms=60000"]))
        await_voters(cluster)
        leader = controller(cluster.nodes)
        own, absent, twin_port, stranger_port = (reserved_port(stack) for _ in range(4))
        voters = f"1@127.0.0.1:{own},2@127.0.0.1:{absent},3@nowhere.test:1,4@127.0.0.1:{own}"
        alone = Process(stack, [
            "node.id=1", f"listeners=PLAINTEXT://127.0.0.1:{own}", f"controller.quorum.voters={voters}",
        ], variables=names.variables)
        stranger = Process(stack, [
            "process.roles=broker", f"listeners=PLAINTEXT://127.0.0.1:{stranger_port}",
            f"controller.quorum.bootstrap.servers=127.0.0.1:{absent}",
        ])
        twin = Process(stack, [
            f"node.id={leader.node}", f"listeners=PLAINTEXT://127.0.0.1:{twin_port}",
            f"controller.quorum.bootstrap.servers={leader.bootstrap}",
        ])
        reasons = (f"node 2 at 127.0.0.1:{absent} refuses connections", "cannot be resolved", "node 1 answers")
        until(lambda: alone.says("waiting", *reasons), "the reasons of a voter")
        until(lambda: stranger.says("waiting", f"127.0.0.1:{absent}", "refused"), "the reason of a new broker")
        until(lambda: twin.says("node.id"), "the id that is taken")
        asked = [binary(), "cluster", "status", "--bootstrap", f"127.0.0.1:{own}", "--timeout", "1"]
        told = subprocess.run(asked, capture_output=True, text=True, check=False)
        assert "waits for its cluster" in told.stdout + told.stderr, told

        leaver = cluster.others(leader.node)[0]
        with connect(to=leader.bootstrap) as connection:
            assert create(connection, next(NAMES), on=[leaver.node]) == 0
        leader.pause()
        assert leaver.end() == 0
        assert leaver.says("waiting no longer") and leaver.says(f"node {leader.node} at {leader.bootstrap}")
