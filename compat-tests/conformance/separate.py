"""A cluster as companies run it: a separate controller with its own settings, host names, racks and ACLs.

The nodes log in to each other. Clients without a login may do everything, by ACLs.
"""

from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager

from lib.cluster import Node, free_ports, until

from conformance.lib.broker import Connection, connect

AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
LOGIN = ('org.apache.kafka.common.security.plain.PlainLoginModule required username="node" password="node-secret" '
         'user_node="node-secret";')
#: What Kafka's controller reads, by the beginnings of the names. It gets no other setting of the brokers.
OF_CONTROLLER = ("delete.topic.enable", "delegation.token.", "super.users", "group.consumer.min.", "group.share.min.",
                 "group.streams.min.")
#: The types of resources, with the name that means all of them.
EVERYTHING = {2: "*", 3: "*", 4: "kafka-cluster", 5: "*"}


class NamedNode(Node):
    """A node whose listeners have a host name."""

    @property
    def bootstrap(self) -> str:
        return f"localhost:{self.port}"


def values_of(settings: Sequence[str]) -> dict[str, str]:
    return dict(line.split("=", 1) for line in settings)


def node(number: int, own: dict[str, str], controller_port: int, place: str | None = None) -> NamedNode:
    """A node with its own settings, and what all need to reach each other."""
    values = own | {
        "node.id": str(number), "controller.quorum.voters": f"100@localhost:{controller_port}",
        "controller.listener.names": "CONTROLLER", "authorizer.class.name": AUTHORIZER,
        "sasl.mechanism.controller.protocol": "PLAIN", "sasl.mechanism.inter.broker.protocol": "PLAIN",
        "super.users": ";".join(filter(None, [own.get("super.users"), "User:node"])),
    }
    protocols = own.get("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT")
    values["listener.security.protocol.map"] = f"{protocols},CONTROLLER:SASL_PLAINTEXT,NODES:SASL_PLAINTEXT"
    for listener in "controller", "nodes":
        values[f"listener.name.{listener}.sasl.enabled.mechanisms"] = "PLAIN"
        values[f"listener.name.{listener}.plain.sasl.jaas.config"] = LOGIN
    return NamedNode([f"{name}={value}" for name, value in values.items()], place=place)


def as_node(port: int) -> Connection:
    """A connection to a listener of the nodes, with their login."""
    connection = connect(to=f"localhost:{port}")
    connection.call("SaslHandshake", 1, {"Mechanism": "PLAIN"})
    assert connection.call("SaslAuthenticate", 0, {"AuthBytes": b"\0node\0node-secret"})["ErrorCode"] == 0
    return connection


def allow_everything(controller: Node, brokers: Sequence[Node]) -> None:
    acls = [{"ResourceType": kind, "ResourceName": name, "ResourcePatternType": 3, "Principal": "User:ANONYMOUS", "Host": "*",
             "Operation": 2, "PermissionType": 3} for kind, name in EVERYTHING.items()]
    with as_node(controller.port) as connection:
        assert not any(result["ErrorCode"] for result in connection.call("CreateAcls", 1, {"Creations": acls})["Results"])
    for broker in brokers:
        with connect(to=broker.bootstrap) as connection:
            until(lambda: connection.call("DescribeLogDirs", 3, {"Topics": []})["ErrorCode"] == 0, "the ACLs")


@contextmanager
def separate(*files: Sequence[str], controller: Sequence[str] = (), place: str | None = None) -> Iterator[tuple[Node, ...]]:
    """Yields the controller, and a broker for each list of settings. Those that name an authorizer get no ACLs.

    `controller` are further settings of the controller, and the brokers' directories are under `place`.
    """
    controller_port, first = next(free_ports(1)), values_of(files[0])
    own = {name: value for name, value in first.items() if name.startswith(OF_CONTROLLER)} | values_of(controller)
    own |= {"process.roles": "controller", "listeners": f"CONTROLLER://localhost:{controller_port}"}
    nodes = [node(100, own, controller_port)]
    for number, settings in enumerate(files, 1):
        own = {"broker.rack": f"rack-{number}"} | values_of(settings)
        listeners = own.get("listeners") or f"PLAINTEXT://localhost:{next(free_ports(1))}"
        own |= {"process.roles": "broker", "inter.broker.listener.name": "NODES",
                "listeners": f"{listeners.replace('127.0.0.1', 'localhost')},NODES://localhost:{next(free_ports(1))}"}
        nodes.append(node(number, own, controller_port, place))
    with ExitStack() as stack:
        for each in nodes:
            stack.enter_context(each)
        if "authorizer.class.name" not in first:
            allow_everything(nodes[0], nodes[1:])
        yield tuple(nodes)
