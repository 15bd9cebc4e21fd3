"""Brokers that run and send requests, but that other nodes cannot reach, or that reach no other node."""

import json
import re
from collections.abc import Callable

from lib.api import SERVED, Api
from lib.cluster import until
from lib.commands import run
from lib.faults.brokers import FaultyCluster, FaultyNode

from cluster.nodes.leaders import create, write
from cluster.nodes.partitions import metrics, state

# No follower is dropped in these tests, and a busy machine ends no session.
PATIENT: list[str] = [*SERVED, "broker.session.timeout.ms=9000", "replica.lag.time.max.ms=600000", "strom.replica.slow.ms=0"]


def shared_topics(brokers: list[FaultyNode]) -> list[str]:
    """One topic on all these brokers for each of them to lead, so that each fetches from all others."""
    names: list[str] = [create(brokers[place:] + brokers[:place]) for place in range(len(brokers))]
    for leader, name in zip(brokers, names):
        until(lambda: write(leader, name, b"before") >= 0, "the first record")
    return names


def await_leader(asked: FaultyNode, name: str, is_right: Callable[[int], bool]) -> int:
    return until(lambda: is_right(leader := state(asked, name)[0]) and leader, f"another leader of {name}", 60, pause=0.2)


def await_problems(asked: FaultyNode, *sentences: str) -> dict[int, str]:
    """Waits until the status fails with these problems, and returns the state of each node."""

    def found() -> dict[int, str]:
        done = run(asked, "cluster", "status", "--check", "--json")
        status = json.loads(done.stdout)
        problems: list[str] = [each["problem"] for each in status["problems"]]
        assert done.returncode == 1, problems
        assert set(sentences) <= set(problems), problems
        return {node["node"]: node["state"] for node in status["nodes"]}

    return until(found, "the status", 60, pause=0.5)


def test_a_broker_that_no_node_can_call_is_replaced_and_named() -> None:
    with FaultyCluster(4, PATIENT, has_separate_controller=True) as cluster:
        brokers = first, _, lost = cluster.nodes[1:]
        name: str = shared_topics(brokers)[2]
        calls: list[tuple[int, int]] = [(node.number, lost.number) for node in cluster.others(lost.number)]
        cluster.links.block_calls(*calls)
        leader: int = await_leader(first, name, lambda leader: leader != lost.number)
        assert write(cluster.node(leader), name, b"after") > 0
        cause: str = "nodes 1, 2 and 3 get no answer from node 4"
        await_problems(first, cause)
        until(lambda: cause in str(Api(first).get("/cluster")), "the HTTP API names it")
        assert 'strom_alerts{kind="brokenLink"} 1' in metrics(first)
        cluster.links.allow_calls(*calls)
        until(lambda: run(first, "cluster", "status", "--check", code=0), "no problem", 90, pause=1)


def test_a_broker_whose_loops_hang_gives_up_what_others_can_lead() -> None:
    with FaultyCluster(3, PATIENT, voter_count=1) as cluster:
        first, _, lost = cluster.nodes
        name: str = shared_topics(cluster.nodes)[2]
        pair: str = create([lost, first])
        until(lambda: write(lost, pair, b"before") >= 0, "the first record")
        with lost.hanging_loops():
            for each in name, pair:
                leader: int = await_leader(first, each, lambda leader: leader != lost.number)
                assert write(cluster.node(leader), each, b"after") > 0
        until(lambda: state(first, name)[1] == [1, 2, 3], "the return", 90, pause=0.2)


def test_the_controller_is_the_second_witness_against_a_broker_with_one_follower() -> None:
    with FaultyCluster(3, PATIENT, has_separate_controller=True) as cluster:
        _, follower, lost = cluster.nodes
        name: str = create([lost, follower])
        until(lambda: write(lost, name, b"before") >= 0, "the first record")
        with lost.hanging_loops():
            await_leader(follower, name, lambda leader: leader == follower.number)
            assert write(follower, name, b"after") > 0


def test_another_broker_is_the_second_witness_if_the_controller_is_the_only_follower() -> None:
    with FaultyCluster(3, PATIENT, voter_count=1) as cluster:
        controller, _, lost = cluster.nodes
        name: str = create([lost, controller])
        until(lambda: write(lost, name, b"before") >= 0, "the first record")
        cluster.links.block_calls((1, 3), (2, 3))
        await_leader(controller, name, lambda leader: leader == controller.number)
        assert write(controller, name, b"after") > 0


def test_the_status_names_a_leader_that_refuses_the_connections_of_its_follower() -> None:
    with FaultyCluster(3, PATIENT, has_separate_controller=True) as cluster:
        _, leader, follower = cluster.nodes
        cluster.links.refuse(leader.number)
        name: str = create([leader, follower])
        await_problems(leader, "node 3 gets no answer from node 2",
                       f"1 partition with an in-sync replica that cannot reach the leader: {name}:0")
        cluster.links.accept(leader.number)
        until(lambda: run(leader, "cluster", "status", "--check", code=0), "no problem", 60, pause=1)


def test_the_status_names_a_cut_link_and_a_broker_that_the_controller_does_not_hear() -> None:
    with FaultyCluster(3, PATIENT, has_separate_controller=True) as cluster:
        _, leader, follower = cluster.nodes
        name: str = create([leader, follower])
        until(lambda: write(leader, name, b"before") >= 0, "the first record")
        cluster.links.block_calls((3, 2))
        await_problems(leader, "node 3 gets no answer from node 2",
                       f"1 partition with an in-sync replica that cannot reach the leader: {name}:0")
        cluster.links.allow_calls((3, 2))
        cluster.links.block_calls((3, 1))
        until(lambda: state(leader, name) == (2, [2]), "the end of the session", 60, pause=0.2)
        assert await_problems(leader, "node 3 runs, but the controller does not hear from it")[3] == "fenced"
        await_problems(follower, "the node that was asked does not reach the leader, so this status is old")


def test_an_idle_cluster_sends_no_probes() -> None:
    def count(node: FaultyNode, api: str) -> int:
        return sum(int(line.split()[1]) for line in metrics(node) if re.match(rf'strom_requests_total\{{api="{api}"', line))

    with FaultyCluster(3, PATIENT, has_separate_controller=True) as cluster:
        _, leader, follower = cluster.nodes
        create([leader, follower])
        # A probe is an ApiVersions request, and so is the first one of each command.
        run(leader, "cluster", "status", code=0)

        def is_quiet() -> bool:
            probes: list[int] = [count(node, "ApiVersions") for node in (leader, follower)]
            fetches: int = count(leader, "Fetch")
            until(lambda: count(leader, "Fetch") >= fetches + 10, "ten fetches", pause=0.5)
            assert probes[0] > 0
            return probes == [count(node, "ApiVersions") for node in (leader, follower)]

        until(is_quiet, "ten fetches without a probe", 60, ignored=())
