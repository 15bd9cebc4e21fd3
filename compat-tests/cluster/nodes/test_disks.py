"""What happens when voters lose their disks, and how operators change the voters."""

import glob
import os
import shutil
import signal
import time
from concurrent.futures import ThreadPoolExecutor, wait

from conformance.lib import wire
from conformance.lib.broker import connect
from lib.cluster import Cluster, Node, until
from lib.commands import said as strom
from lib.strom import NotReady
from lib.timing import at_most

from .controllers import voters
from .words import NAMES, await_voters, brokers, controller, create, known, produce, quorum, topics


def remove(paths: list[str]) -> None:
    for path in paths:
        os.remove(path)


def flip(paths: list[str]) -> None:
    """Flips a bit in the last batch but one of a log."""
    with open(max(paths), "r+b") as file:
        last = wire.batches(file.read())[:-1]
        place = sum(len(batch.raw) for batch in last) - 2
        file.seek(place)
        byte = file.read(1)[0]
        file.seek(place)
        file.write(bytes([byte ^ 1]))


def test_lost_metadata(three_voters) -> None:
    """A voter whose metadata log or vote is lost or damaged does not vote until an operator lets it."""
    cluster = three_voters()
    # After SIGTERM the checkpoints promise all records.
    for how, harm, files in (
        (signal.SIGKILL, remove, "*"), (signal.SIGKILL, remove, "quorum-state"),
        (signal.SIGTERM, remove, "*"), (signal.SIGTERM, flip, "*.log"),
    ):
        victim = cluster.others(controller(cluster.nodes).node)[0]
        before, name = voters(victim), next(NAMES)
        victim.end(how)
        harm(glob.glob(f"{victim.data}/__cluster_metadata-0/{files}"))
        rest = cluster.others(victim.node)
        with connect(to=rest[0].bootstrap) as connection:
            assert create(connection, name, on=[rest[0].node]) == 0
        victim.arguments = []
        victim.start()
        known(victim, name, 1)
        leader = controller(cluster.nodes)
        assert voters(leader) == before, "the node votes with its old or its new directory"
        observers = [each["ReplicaId"] for each in quorum(leader)["Observers"]]
        assert victim.node in observers, observers
        status = ("cluster", "status", "-b", leader.bootstrap)
        until(lambda status=status: "has a new data directory" in strom(*status), "the problem is shown", 10)
        strom("cluster", "remove-voter", str(victim.node), "-b", leader.bootstrap)
        strom("cluster", "add-voter", str(victim.node), "-b", leader.bootstrap)
        await_voters(cluster)
        assert voters(leader)[victim.node] != before[victim.node]


def test_damaged_leader(cluster_of) -> None:
    """A controller whose log is damaged while it runs still gives a new node the metadata, and can restart."""
    cluster = cluster_of(1)
    (first,), names = cluster.nodes, [next(NAMES) for _ in range(3)]
    with connect(to=first.bootstrap) as connection:
        for name in names:
            assert create(connection, name) == 0
    flip(glob.glob(f"{first.data}/__cluster_metadata-0/*.log"))
    assert set(topics(cluster.join())) >= set(names)
    assert set(topics(first.restart())) >= set(names)


def test_damaged_only_voter(cluster_of) -> None:
    """The only voter of two nodes refuses to start with a damaged log, and names the way out."""
    cluster = cluster_of(2)
    first, second = cluster.nodes
    until(lambda: os.path.exists(f"{first.data}/cluster-nodes"), "the first node knows the second")
    second.end()
    first.end()
    flip(glob.glob(f"{first.data}/__cluster_metadata-0/*.log"))
    try:
        first.start()
        raise AssertionError("it started")
    except NotReady as refusal:
        assert "strom cluster recover" in str(refusal) and not glob.glob(f"{first.data}/*-stray"), refusal


def test_replaced_disk() -> None:
    """A named voter with a new disk and one that lacks records are no majority; nothing committed is lost."""
    with Cluster.configured(3) as cluster:
        await_voters(cluster)
        kept = controller(cluster.nodes)
        (emptied, stale), name = cluster.others(kept.node), next(NAMES)
        stale.end()
        with connect(to=kept.bootstrap) as connection:
            assert create(connection, name, on=[kept.node]) == 0
        for node in (kept, emptied):
            node.end(signal.SIGKILL)
        shutil.rmtree(emptied.data)
        with ThreadPoolExecutor() as pool:
            early = [pool.submit(node.start) for node in (emptied, stale)]
            assert not wait(early, timeout=4).done, "they have elected a leader"
            kept.start()
            for each in early:
                each.result()
        await_voters(cluster)
        for node in cluster.nodes:
            known(node, name, 1)


def test_fewer_voters(three_voters) -> None:
    """A running voter that is removed stays removed, also after restarts; one that is added makes three again."""
    cluster = three_voters()
    leader = controller(cluster.nodes)
    (first, second) = cluster.others(leader.node)
    strom("cluster", "remove-voter", str(first.node), "-b", leader.bootstrap)
    time.sleep(1.5)
    assert sorted(voters(leader)) == sorted((leader.node, second.node))
    leader.restart()
    until(lambda: all(len(brokers(node)) == 3 for node in cluster.nodes), "three brokers")
    time.sleep(1.5)
    assert first.node not in voters(controller(cluster.nodes))
    strom("cluster", "add-voter", str(first.node), "-b", leader.bootstrap)
    await_voters(cluster)


def test_last_voter_recovers(three_voters) -> None:
    """After two of three voters are lost for good, the third one starts the cluster again, and new nodes join."""
    cluster = three_voters()
    last = cluster.others(controller(cluster.nodes).node)[0]
    with connect(to=last.bootstrap) as connection:
        for node in cluster.nodes:
            assert create(connection, f"on-{node.node}", on=[node.node]) == 0
    produce(last, f"on-{last.node}", 1)
    known(last, f"on-{cluster.nodes[-1].node}", 1)
    assert "is in use" in strom("cluster", "recover", "--data-dir", last.data, succeeds=False)
    lost = cluster.others(last.node)
    last.end()
    refused = strom("cluster", "recover", "--data-dir", last.data, text="yes\n", succeeds=False)
    assert "has a majority" in refused, refused
    for node in lost:
        node.end(signal.SIGKILL)
        shutil.rmtree(node.home)
        cluster.nodes.remove(node)
    asked = strom("cluster", "recover", "--data-dir", last.data, text="no\n", succeeds=False)
    assert "2 partitions without a replica on this node" in asked and "nothing was changed" in asked, asked
    strom("cluster", "recover", "--data-dir", last.data, text="yes\n")
    last.arguments = []
    last.start()
    assert set(topics(last)) >= {f"on-{last.node}"} and list(voters(last)) == [last.node]
    produce(last, f"on-{last.node}", 1)
    until(lambda: "with an empty data directory" in strom("cluster", "status", "-b", last.bootstrap), "advice")
    for old in lost:
        node = Node([f"node.id={old.node}"] if old is lost[1] else [], ["--join", last.bootstrap])
        cluster.nodes.append(node.start())
    until(lambda: len(voters(last)) == 3, "three voters")
    with connect(to=last.bootstrap) as connection:
        assert create(connection, next(NAMES), on=[node.node for node in cluster.nodes]) == 0
    # A node that never had a vote keeps its data, also in a cluster that was recovered once.
    fourth = cluster.join()
    fourth.end(signal.SIGKILL)
    advice = f"node {fourth.node} is down\n  Start it again with the options and the data directory that it had."
    until(lambda: advice in strom("cluster", "status", "-b", last.bootstrap), "the advice for a broker", pause=0.2)


def test_a_second_survivor_of_a_recovery_keeps_its_records(three_voters) -> None:
    cluster = three_voters()
    first, second, _ = cluster.nodes
    with connect(to=first.bootstrap) as connection:
        assert create(connection, "kept", on=[second.node]) == 0
    produce(second, "kept", 1)
    known(first, "kept", 1)
    for node in cluster.nodes:
        node.end(signal.SIGKILL)
    strom("cluster", "recover", "--data-dir", first.data, text="yes\n")
    first.arguments = []
    first.start()
    shutil.rmtree(f"{second.data}/__cluster_metadata-0")
    second.arguments = ["--join", first.bootstrap]
    second.start()
    until(lambda: len(strom("consume", "kept", "-b", first.bootstrap).splitlines()) == 1, "the record of the second node")


def test_killed_broker_is_fenced(three_voters, rounds: int) -> None:
    """A broker whose process is gone is fenced at once, the controller's own included."""
    cluster = three_voters()
    for is_controller in (False, True):
        times = [fenced_after_kill(cluster, is_controller) for _ in range(rounds)]
        who = "the controller's broker" if is_controller else "a broker"
        print(f"  {who} is fenced after kill -9: slowest of {rounds} {max(times) * 1000:.0f} ms")
        # Its session would end after seven to nine seconds.
        assert max(times) < at_most(2, 6), times


def fenced_after_kill(cluster: Cluster, is_controller: bool) -> float:
    """The seconds until the other brokers tell clients no more of a killed one."""
    leader = controller(cluster.nodes)
    victim = leader if is_controller else cluster.others(leader.node)[0]
    rest = [node for node in cluster.nodes if node is not victim]
    victim.end_only(signal.SIGKILL)
    begun = time.monotonic()
    until(lambda: all(victim.node not in brokers(node) for node in rest), "the broker is fenced")
    seconds = time.monotonic() - begun
    victim.end(signal.SIGKILL)
    victim.start()
    await_voters(cluster)
    return seconds


def test_killed_after_election(three_voters) -> None:
    """A broker that is killed before its first heartbeat to a new controller is fenced at once too."""
    cluster = three_voters(["broker.heartbeat.interval.ms=20000", "broker.session.timeout.ms=60000"])
    old = controller(cluster.nodes)
    old.restart(signal.SIGKILL)
    await_voters(cluster)
    leader = controller(cluster.nodes)
    victim = next(node for node in cluster.nodes if node not in (old, leader))
    victim.end(signal.SIGKILL)
    until(lambda: victim.node not in brokers(leader), "the broker is fenced", at_most(5, 15))


def test_all_stop_together(cluster_of, rounds: int) -> None:
    """All brokers end soon when all are asked to at the same time, and report no error."""
    cluster = cluster_of(3)
    slowest = 0.0
    for _ in range(rounds):
        await_voters(cluster)
        begun = time.monotonic()
        for node in cluster.nodes:
            node.end_only(signal.SIGTERM)
        for node in cluster.nodes:
            assert node.process.wait(30) == 0
        slowest = max(slowest, time.monotonic() - begun)
        for node in cluster.nodes:
            assert " ERROR " not in node.last_words(), node.last_words()
            node.process.stdout.close()
        with ThreadPoolExecutor() as pool:
            list(pool.map(Node.start, cluster.nodes))
    print(f"  all have ended after {slowest:.1f} s at the latest")
    assert slowest < at_most(6)
