"""Where the replicas of a topic are, and the commands that move them."""

import json

from confluent_kafka import Consumer, Producer, TopicPartition
from conformance.lib.broker import connect
from lib import commands
from lib.cluster import Node

from .words import NAMES

OFFSETS = "__consumer_offsets"
SETTINGS = ["offsets.topic.num.partitions=4", "transaction.state.log.num.partitions=4"]


def strom(node: Node, *arguments: str) -> dict | list:
    """What a command tells in JSON."""
    return json.loads(commands.strom(*arguments, "--json", environment={"STROM_BOOTSTRAP": node.bootstrap}, seconds=120))


def partitions(node: Node, name: str) -> list[dict]:
    """The partitions of a topic: LeaderId, ReplicaNodes, IsrNodes."""
    with connect(to=node.bootstrap) as connection:
        return connection.call("Metadata", 5, {"Topics": [{"Name": name}]})["Topics"][0]["Partitions"]


def copied(node: Node, name: str, brokers: set[int]) -> bool:
    """Whether these brokers hold all partitions, and all are in sync."""
    return all(set(each["ReplicaNodes"]) == set(each["IsrNodes"]) == brokers for each in partitions(node, name))


def transact(node: Node, topic: str) -> None:
    """Commits a transaction with a record and an offset."""
    consumer = Consumer({"bootstrap.servers": node.bootstrap, "group.id": "g", "log_level": 0})
    producer = Producer({"bootstrap.servers": node.bootstrap, "transactional.id": next(NAMES), "log_level": 0})
    producer.init_transactions(15)
    producer.begin_transaction()
    producer.produce(topic, b"x")
    producer.send_offsets_to_transaction([TopicPartition(topic, 0, 1)], consumer.consumer_group_metadata(), 15)
    producer.commit_transaction(15)
    consumer.close()
