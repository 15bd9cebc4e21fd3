"""Which replicas the balancer moves, at what rate, and when it pauses."""

import signal
import time
from collections import Counter
from pathlib import Path

import pytest
from lib.cluster import Node, free_ports, until

from lib.balanced import MIB, QUICK, Balanced

SLOWLY = f"strom.balance.bytes.per.second={MIB}"


def separate(controllers, racks, common=()):
    """Brokers from 1 on in these racks, and controllers from 11 on."""
    ports = dict(enumerate(free_ports(controllers), 11))
    voters = ",".join(f"{node}@127.0.0.1:{port}" for node, port in ports.items())
    shared = [*QUICK, *common, "controller.listener.names=CONTROLLER", f"controller.quorum.voters={voters}"]
    own = [["process.roles=broker", f"node.id={node}", f"broker.rack={rack}"] for node, rack in enumerate(racks, 1)]
    own += [["process.roles=controller", f"node.id={n}", f"listeners=CONTROLLER://127.0.0.1:{p}"] for n, p in ports.items()]
    cluster = Balanced([Node(shared + settings) for settings in own])
    cluster.start()
    for node in cluster.running:
        until(lambda node=node: len(cluster.metadata([], node)["Brokers"]) == len(racks), "all brokers")
    return cluster


def test_empty_node_is_filled():
    """An empty node is filled by the plan that `rebalance` shows; a dead one is replaced in its rack."""
    with separate(1, "aabb") as cluster:
        places = [[1, 3], [3, 2]] * 4
        cluster.create(places)
        assert cluster.ask("cluster status")["balance"] is None
        assert "all brokers" in cluster.attempt("config set --broker 1 strom.balance=on").stderr
        plan = cluster.ask("cluster rebalance")
        cluster.set("strom.balance=plan")
        cluster.await_state("planned")
        until(lambda: cluster.ask("cluster rebalance") == plan, "the same plan")
        assert cluster.places() == places
        cluster.set("strom.balance=on")
        for step in plan:
            places[step["partition"]] = step["newReplicas"]
        until(lambda: cluster.places() == places, "the plan is carried out", 90, pause=0.1)
        cluster.await_state("balanced")
        assert cluster.counts() == {1: 4, 2: 4, 3: 4, 4: 4}
        cluster.fill([MIB / 8] * 8)
        cluster.node(3).end(signal.SIGKILL)
        cluster.await_state("paused: node 3 is unavailable")
        cluster.set("strom.balance.replace.after.ms=0")
        until(lambda: cluster.counts() == {1: 4, 2: 4, 4: 8}, "node 4 takes over", 90, pause=0.1)
        assert all(cluster.stored(4, index) > MIB / 8 for index in range(8))


def test_move_outlasts_its_controller():
    """A move keeps its rate under the next controller, and an operator's throttle stays as it is."""
    with separate(3, "ab") as cluster:
        cluster.create([[1], [1]])
        cluster.fill([10 * MIB] * 2)
        cluster.do("config set --broker 1 follower.replication.throttled.rate=7")
        began = time.time()

        def copies():
            """The files that node 2 has got; `began` is the last moment at which it had none."""
            nonlocal began
            now, found = time.time(), list(Path(cluster.node(2).data).glob("t-*/*.log"))
            if not found:
                began = now
            return found

        cluster.set(f"strom.balance=on {SLOWLY}")
        until(copies, "a move", 90)
        cluster.node(until(lambda: cluster.ask("cluster status")["leader"], "a leader")).end(signal.SIGKILL)
        until(lambda: cluster.counts() == {1: 1, 2: 1}, "the move ends", 90, pause=0.1)
        assert max(file.stat().st_mtime for file in copies()) - began > 6
        cluster.await_state("balanced")
        owners = ("--broker 1", "--broker 2", "--topic t")
        found = [cluster.do(f"config describe --changed {owner}").count(".throttled.") for owner in owners]
        assert found == [1, 0, 0], found


@pytest.mark.long
@pytest.mark.timeout(300)
def test_moves_are_withheld():
    """Nothing goes to a full disk or a node in maintenance; switching off cancels only the balancer's moves."""
    with separate(1, "abc") as cluster:
        cluster.create([[1]] * 3)
        cluster.hold_back(3)
        cluster.set("strom.balance=on strom.balance.max.disk.percent=1")
        cluster.await_state("balanced: as far as there is room")
        cluster.set("strom.nodes.maintenance=2 strom.balance.max.disk.percent=99")
        cluster.await_state("paused: node 2 is in maintenance")
        cluster.await_setting("--broker {node}", "strom.nodes.maintenance")
        for command in ("rebalance", "drain 1"):
            assert {broker for step in cluster.ask(f"cluster {command}") for broker in step["newReplicas"]} == {3}
        assert cluster.counts() == {1: 3}
        cluster.set("strom.nodes.maintenance=")
        until(lambda: cluster.counts() == {1: 3, 2: 1, 3: 1}, "two moves")
        cluster.create([[1]], "own")
        cluster.hold_back(1, "own")
        cluster.do("topic reassign own --to 2")
        cluster.await_state("paused: a reassignment is running")
        cluster.set("strom.balance=off")
        until(lambda: cluster.counts() == {1: 3}, "the moves are cancelled")
        assert cluster.places("own") == [[2, 1]]


@pytest.mark.long
@pytest.mark.timeout(300)
def test_move_ends_under_fast_producers():
    """A move ends although producers write faster than its rate."""
    with separate(1, "ab") as cluster:
        cluster.create([[1], [1]])
        cluster.set(f"strom.balance=on {SLOWLY}")
        producer = cluster.producer()

        def has_moved():
            for index in (0, 1):
                producer.produce("t", bytes(MIB // 3), partition=index)
            producer.poll(0)
            return cluster.counts() == {1: 1, 2: 1}

        until(has_moved, "the move ends", 60, pause=0.1)
        assert producer.flush(60) == 0


def test_dead_node_is_spared():
    """A dead node is not replaced while it is in maintenance, and keeps a partition that no other node has."""
    with separate(1, "abc") as cluster:
        cluster.create([[1, 3]])
        cluster.create([[3]], "single")
        cluster.set("strom.nodes.maintenance=3 strom.balance=on strom.balance.replace.after.ms=0")
        cluster.node(3).end(signal.SIGKILL)
        cluster.await_state("paused: node 3 is unavailable\n")
        assert cluster.places() + cluster.places("single") == [[1, 3], [3]]
        cluster.set("strom.nodes.maintenance=")
        until(lambda: cluster.places() + cluster.places("single") == [[1, 2], [3]], "one replacement")
        cluster.await_state("paused: node 3 is unavailable, and its replicas have no source")


@pytest.mark.long
@pytest.mark.timeout(300)
def test_stuck_move_blocks_no_repair():
    """A move whose only source has died does not keep other partitions from being repaired."""
    with separate(1, "abc") as cluster:
        cluster.crawl([[3]] * 3)
        cluster.create([[1, 3]], "double")
        cluster.node(3).end(signal.SIGKILL)
        cluster.set("strom.balance.replace.after.ms=0")
        until(lambda: cluster.places("double") == [[1, 2]], "the replacement", 60, pause=0.1)
        cluster.await_state("paused: node 3 is unavailable, and its replicas have no source")


def test_commands_during_a_plan():
    """`rebalance --execute` does not take the throttle off a plan, and `decommission` does not wait for the plan's end."""
    with separate(1, "abc") as cluster:
        cluster.crawl([[1]] * 3)
        cluster.await_state("moving")
        assert "nothing has moved yet" not in cluster.attempt("cluster rebalance").stdout
        assert "partitions are moving" in cluster.attempt("cluster rebalance --execute").stderr
        (idle,) = {2, 3} - set(cluster.counts())
        assert cluster.ask(f"cluster decommission {idle} --dry-run --timeout 30") == []
        cluster.do(f"cluster decommission {idle} --timeout 30")


def test_equal_numbers_and_memory():
    """Without the balancer, `rebalance` makes the numbers equal. With it, the ledger has its memory until it is off."""
    with separate(1, "abc", ["strom.admin.listener=HTTP://127.0.0.1:0"]) as cluster:
        places = [[1, 2]] * 90
        cluster.create(places)
        for step in cluster.ask("cluster rebalance"):
            places[step["partition"]] = step["newReplicas"]
        assert Counter(broker for place in places for broker in place) == {1: 60, 2: 60, 3: 60}
        assert Counter(place[0] for place in places) == {1: 30, 2: 30, 3: 30}
        cluster.set("strom.balance=plan")
        until(lambda: cluster.memory(1) and cluster.memory(11), "memory in the ledger", pause=0.1)
        cluster.set("strom.balance=off")
        until(lambda: cluster.memory(1) == cluster.memory(11) == 0, "an empty account", pause=0.1)
