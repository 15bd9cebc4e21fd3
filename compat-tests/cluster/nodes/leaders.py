"""Partitions whose leaders lose power, or return from a backup."""

import shutil
import signal
from functools import partial
from pathlib import Path

from conformance.lib.broker import connect
from lib import commands
from lib.cluster import Node, until

from .partitions import copied, state
from .words import NAMES

SETTINGS = ["broker.session.timeout.ms=2000", "broker.heartbeat.interval.ms=200"]
strom = partial(commands.strom, seconds=30)


def create(nodes: list[Node]) -> str:
    """Creates a topic with one partition, which the first of these nodes leads."""
    name = next(NAMES)
    with connect(to=nodes[0].bootstrap) as connection:
        copied(connection, [node.node for node in nodes], name)
    return name


def write(leader: Node, name: str, value: bytes) -> int:
    """Writes a record with acks=all, and returns its offset."""
    with connect(to=leader.bootstrap) as connection:
        answer = connection.produce(name, [value])
    assert answer["ErrorCode"] == 0, answer
    return int(answer["BaseOffset"])


def holds(node: Node, folders: str, value: bytes) -> bool:
    """Whether a segment in these folders of the node has the value."""
    return any(value in path.read_bytes() for path in Path(node.data).glob(f"{folders}/*.log"))


def await_state(node: Node, name: str, leader: int, in_sync: list[Node]) -> None:
    wanted = (leader, sorted(each.node for each in in_sync))
    until(lambda: state(node, name) == wanted, f"leader and in-sync set {wanted} of {name}", 15)


def await_words(nodes: list[Node], words: str) -> None:
    """Waits until the log of one of the nodes has the words."""
    until(lambda: any(words in Path(node.home, "log").read_text("utf-8") for node in nodes), repr(words), 15)


def cut_power(nodes: list[Node]) -> None:
    """Ends all processes so that none sees the end of another."""
    for node in nodes:
        node.pause()
    for node in nodes:
        node.end(signal.SIGKILL)


def back_up(node: Node) -> None:
    shutil.copytree(node.data, f"{node.home}/backup")


def restore(node: Node) -> None:
    shutil.rmtree(node.data)
    Path(node.home, "backup").rename(node.data)
