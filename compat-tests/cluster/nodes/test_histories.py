"""Metadata that goes back to a backup, while logs of partitions keep what was written since."""

import shutil
import signal
from collections.abc import Sequence

from confluent_kafka import Producer
from conformance.lib.broker import connect
from conformance.lib.logs import values
from lib.cluster import Cluster, Node, free_ports, until
from lib.commands import said as strom

from .controllers import separated, started
from .leaders import back_up, create, restore
from .partitions import SETTINGS, state
from .processes import METADATA


def kill(nodes: Sequence[Node]) -> None:
    for node in nodes:
        node.end(signal.SIGKILL)


def send(nodes: Sequence[Node], name: str, value: bytes) -> None:
    """Writes a record with a new idempotent producer."""
    errors: list[object] = []
    servers = ",".join(node.bootstrap for node in nodes)
    producer = Producer({"bootstrap.servers": servers, "enable.idempotence": True, "log_level": 0})
    producer.produce(name, value, on_delivery=lambda error, _: errors.append(error))
    assert producer.flush(60) == 0 and errors == [None], errors


def await_records(node: Node, name: str, expected: list[bytes]) -> None:
    with connect(to=node.bootstrap) as connection:
        until(lambda: values(connection.fetch(name, 0, max_wait_ms=0)["batches"]) == expected, f"the records of node {node.node}")


def await_copies(nodes: Sequence[Node], name: str, expected: list[bytes]) -> None:
    """Waits until all nodes are in sync and have these records."""
    until(lambda: state(nodes[0], name)[1] == sorted(node.node for node in nodes), "all in sync", 60)
    for node in nodes:
        await_records(node, name, expected)


def test_newer_metadata_given_up(three_voters) -> None:
    """A node that gives up its newer metadata gives up the records that were written in its epochs too."""
    cluster = three_voters(SETTINGS)
    *old, newer = nodes = cluster.nodes
    name = create(nodes)
    send(nodes, name, b"before")
    kill(nodes)
    for node in old:
        back_up(node)
    cluster.start()
    until(lambda: state(newer, name)[1] == [1, 2, 3], "all in sync")
    send(nodes, name, b"abandoned")
    kill(nodes)
    for node in old:
        restore(node)
    Cluster(old).start()
    send(old, name, b"after")
    shutil.rmtree(f"{newer.data}/{METADATA}")
    newer.start()
    await_copies(nodes, name, [b"before", b"after"])


def with_old_controller(cluster: Cluster) -> tuple[Node, list[Node], str]:
    """Leaves all nodes stopped: the controller's backup knows neither the last epochs nor the producer of `second`."""
    controller, *brokers = cluster.nodes
    name = create(brokers)
    kill([controller])
    back_up(controller)
    controller.start()
    for value in (b"first", b"second"):
        for node in brokers:
            node.restart()
            until(lambda: len(state(brokers[0], name)[1]) == len(brokers), "all in sync")
        send(brokers, name, value)
    kill(cluster.nodes)
    restore(controller)
    return controller, brokers, name


def one_controller() -> list[Node]:
    (port,) = free_ports(1)
    return separated([port], f"controller.quorum.voters=1@127.0.0.1:{port}")


def test_controller_restored() -> None:
    """Brokers that give up their metadata for a controller's backup go on above the epochs and producers of their logs."""
    with started(one_controller()) as cluster:
        _controller, brokers, name = with_old_controller(cluster)
        for node in brokers:
            shutil.rmtree(f"{node.data}/{METADATA}")
        cluster.start()
        later = [b"later %d" % number for number in range(4)]
        for value in later:
            send(brokers, name, value)
        await_copies(brokers, name, [b"first", b"second", *later])


def test_newer_metadata_kept() -> None:
    """A controller that comes from a backup is recovered with the newer metadata of a broker."""
    with started(one_controller()) as cluster:
        controller, brokers, name = with_old_controller(cluster)
        shutil.rmtree(f"{controller.data}/{METADATA}")
        shutil.copytree(f"{brokers[0].data}/{METADATA}", f"{controller.data}/{METADATA}")
        strom("cluster", "recover", "--data-dir", controller.data, "--yes")
        for node in brokers:
            shutil.rmtree(f"{node.data}/{METADATA}")
        cluster.start()
        send(brokers, name, b"third")
        await_copies(brokers, name, [b"first", b"second", b"third"])
