"""Leaders that may have been replaced without their knowledge, because they stood still or hear no controller."""

import signal
import time
from collections.abc import Callable, Sequence
from contextlib import ExitStack, closing

import pytest
from confluent_kafka import Consumer
from confluent_kafka.admin import AdminClient
from conformance.lib.broker import connect
from lib.clients import Reader, stable_ends
from lib.cluster import Cluster, Node, until
from lib.faults.brokers import FaultyCluster

from cluster.nodes.partitions import state
from cluster.nodes.test_nudges import IDEMPOTENT, TRANSACTIONAL, Writer, create, write_round

SESSION_SECONDS: int = 6
SETTINGS: list[str] = [f"broker.session.timeout.ms={SESSION_SECONDS * 1000}", "transaction.state.log.num.partitions=1",
                       "offsets.topic.num.partitions=1"]
REPLICAS: dict[str, int] = {"one": 1, "two": 2, "three": 3}


def pause_beyond_session(nodes: Sequence[Node], meanwhile: Callable[[], object]) -> None:
    """Stops the nodes, and calls `meanwhile` twenty times a second until their sessions are over."""
    for node in nodes:
        node.pause()
    end: float = time.monotonic() + SESSION_SECONDS + 1
    while time.monotonic() < end:
        meanwhile()
        time.sleep(0.05)
    for node in nodes:
        node.resume()


def check_order(node: Node, writers: list[Writer]) -> None:
    """Each partition has each round of its writers once, and in their order."""
    places: list[tuple[str, int]] = sorted({(topic, index) for each in writers for topic in each.topics for index in range(3)})
    admin: AdminClient = AdminClient({"bootstrap.servers": node.bootstrap, "log_level": 0})
    with closing(Reader(node.bootstrap, places)) as reader:
        assert reader.read_to(until(lambda: stable_ends(admin, places), "the ends"))
    for (topic, index), records in reader.records.items():
        words: list[list[str]] = [value.decode().split() for _, value in records]
        for writer in (each for each in writers if topic in each.topics):
            stored: list[int] = [int(number) for name, number in words if name == writer.name]
            assert stored == list(range(1, writer.rounds + 1)), (writer.name, topic, index)


@pytest.mark.parametrize("has_controller", [True, False], ids=["with_controller", "without_controller"])
def test_a_pause_of_all_nodes_keeps_each_record_in_its_place(has_controller: bool) -> None:
    with FaultyCluster(4, SETTINGS, has_separate_controller=True) as cluster:
        brokers: Cluster = Cluster(cluster.nodes[1:])
        create(brokers, brokers.nodes[0], REPLICAS)
        topics: list[str] = list(REPLICAS)
        sending: list[Writer] = [Writer(brokers, "unanswered", topics, {"acks": 0}), Writer(brokers, "sends", topics)]
        waiting: list[Writer] = [Writer(brokers, "flushes", topics), Writer(brokers, "commits", topics, TRANSACTIONAL)]
        writers: list[Writer] = [*sending, *waiting]
        write_round(writers)
        if not has_controller:
            cluster.nodes[0].end(signal.SIGKILL)

        def send() -> None:
            for writer in sending + [each for each in waiting if each.rounds == 1]:
                writer.begin_round()

        pause_beyond_session(cluster.nodes if has_controller else brokers.nodes, send)
        for writer in writers:
            writer.end_round()
        write_round(writers)
        until(lambda: check_order(brokers.nodes[0], writers) is None, "the records with acks=0", 10)


def test_a_leader_that_can_ask_nobody_goes_on_after_a_session() -> None:
    with FaultyCluster(3, SETTINGS, voter_count=1) as cluster:
        controller, leader, follower = cluster.nodes
        create(cluster, leader, {"two": 2})
        with connect(to=leader.bootstrap, timeout=60) as connection:
            assert connection.produce("two", [b"before"], acks=1)["ErrorCode"] == 0
            for node in controller, follower:
                node.pause()
            pause_beyond_session([leader], lambda: None)
            resumed: float = time.monotonic()
            assert connection.produce("two", [b"after"], acks=1)["BaseOffset"] == 1
            assert time.monotonic() - resumed > SESSION_SECONDS - 1


def test_a_replaced_leader_sends_its_clients_to_its_successors() -> None:
    """It has lost only its link to the controller, so nobody nudges them. It is also the coordinator of transactions."""
    with FaultyCluster(4, SETTINGS, has_separate_controller=True) as cluster:
        brokers: Cluster = Cluster(cluster.nodes[1:])
        shared: list[str] = ["two", "three"]
        writers: list[Writer] = [Writer(brokers, "plain", shared), Writer(brokers, "flushes", shared, IDEMPOTENT),
                                 Writer(brokers, "hasty", shared, {"acks": 1}), Writer(brokers, "commits", shared, TRANSACTIONAL)]
        alone: Writer = Writer(brokers, "alone", ["one"])
        replaced: Node = brokers.node(state(brokers.nodes[0], "__transaction_state")[0])
        other: Node = brokers.others(replaced.node)[0]
        create(brokers, replaced, REPLICAS)
        write_round([*writers, alone])
        with closing(Reader(brokers.bootstrap, [("three", 0)])) as reader:
            until(lambda: reader.read(0.1) or len(reader.records["three", 0]) == len(writers), "the first records")
            links: list[tuple[int, int]] = [(1, replaced.node), (replaced.node, 1)]
            cluster.links.cut(*links)
            until(lambda: all(state(replaced, name)[0] != replaced.node for name in shared), "it names its successors", pause=0.1)
            alone.begin_round()
            write_round(writers)
            until(lambda: reader.read(0.1) or len(reader.records["three", 0]) == 2 * len(writers), "the successor's records")
        cluster.links.restore(*links)
        alone.end_round()
        until(lambda: state(other, "three")[1] == [2, 3, 4], "its return", 60, pause=0.2)
        check_order(other, [*writers, alone])


def test_consumers_leave_a_broker_that_is_cut_off_from_all_and_takes_itself_for_their_coordinator() -> None:
    """Each consumer asks a broker of its own choice, so about a third of them begin with that one."""
    with FaultyCluster(4, SETTINGS, has_separate_controller=True) as cluster, ExitStack() as stack:
        brokers: Cluster = Cluster(cluster.nodes[1:])
        create(brokers, brokers.nodes[0], {"three": 3})

        def join(groups: range) -> None:
            consumers: list[Consumer] = [
                stack.enter_context(closing(Consumer({"bootstrap.servers": brokers.bootstrap, "group.id": f"{group}", "log_level": 0})))
                for group in groups]
            for consumer in consumers:
                consumer.subscribe(["three"])

            def count_assigned() -> int:
                for consumer in consumers:
                    consumer.poll(0)
                return sum(bool(consumer.assignment()) for consumer in consumers)

            until(lambda: count_assigned() == len(consumers), "the partitions of all consumers", 60, pause=0.1)

        join(range(1))
        stack.close()
        lost: int = state(brokers.nodes[0], "__consumer_offsets")[0]
        links: list[tuple[int, int]] = [link for node in cluster.others(lost) for link in ((lost, node.number), (node.number, lost))]
        cluster.links.cut(*links)
        stack.callback(cluster.links.restore, *links)
        until(lambda: state(brokers.others(lost)[0], "__consumer_offsets")[0] != lost, "another coordinator", pause=0.1)
        join(range(1, 13))
