"""Clusters under measurement, and topics whose leaders are chosen."""

# The libraries of the benchmarks and tests are not typed.
# mypy: disable-error-code="import-not-found,misc"
import contextlib
from collections.abc import Iterator, Sequence
from typing import Any

from conformance.lib.broker import connect
from lib.cluster import Cluster, until
from lib.strom import Broker


class SameSessionBroker(Broker):
    """Linux gives each session an equal share of the processors, whatever the priorities in it (autogroup)."""
    has_own_session = False


@contextlib.contextmanager
def started(
    count: int, program: str | None = None, place: str | None = None, settings: Sequence[str] = ()
) -> Iterator[Any]:
    """A new cluster of Strom whose brokers are all alive, with its data under `place`."""
    with Cluster.configured(count, settings, program=program, place=place) as cluster:
        until(lambda: len(ids(cluster.bootstrap)) == count, f"{count} brokers")
        yield cluster


def ids(address: str) -> dict[int, int]:
    """The id of each broker that is alive, by its port."""
    with connect(to=address) as connection:
        return {each["Port"]: each["BrokerId"] for each in connection.call("DescribeCluster", 0)["Brokers"]}


def create(addresses: Sequence[str], topic: str, partitions: int, config: str = "") -> None:
    """Creates a topic with a copy of each partition on each of these brokers. The first one leads them all.

    `config` has the topic's settings as NAME=VALUE,NAME=VALUE.
    """
    known = ids(addresses[0])
    replicas = [known[int(address.rpartition(":")[2])] for address in addresses]
    places = [{"PartitionIndex": index, "BrokerIds": replicas} for index in range(partitions)]
    settings = [dict(zip(("Name", "Value"), each.split("=", 1))) for each in config.split(",") if each]
    wish = {"Name": topic, "NumPartitions": -1, "ReplicationFactor": -1, "Assignments": places, "Configs": settings}
    with connect(to=addresses[0]) as connection:
        answer = connection.call("CreateTopics", 4, {"timeoutMs": 60000, "Topics": [wish]}, timeout=65)
    assert answer["Topics"][0]["ErrorCode"] == 0, answer


def grow(address: str, topic: str, partitions: int) -> None:
    """Gives a topic so many partitions."""
    wish = {"Name": topic, "Count": partitions, "Assignments": None}
    with connect(to=address) as connection:
        answer = connection.call("CreatePartitions", 1, {"TimeoutMs": 60000, "Topics": [wish]}, timeout=65)
    assert answer["Results"][0]["ErrorCode"] == 0, answer


def partitions_of(address: str, topic: str) -> list[Any]:
    """The partitions of a topic, as this broker's metadata has them."""
    asked: dict[str, Any] = {"Topics": [{"Name": topic}], "AllowAutoTopicCreation": False}
    with connect(to=address) as connection:
        return list(connection.call("Metadata", 5, asked)["Topics"][0]["Partitions"])


def is_in_sync(address: str, topic: str) -> bool:
    return all(len(each["IsrNodes"]) == len(each["ReplicaNodes"]) for each in partitions_of(address, topic))
