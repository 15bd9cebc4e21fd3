"""Nodes in maintenance, and nodes that are decommissioned."""

import shutil
import signal
import subprocess

from lib.mirror.directories import node_at_level_0
from lib.cluster import Cluster, Node, free_ports, until
from lib.strom import NotReady, binary

from .controllers import SHARED, separated, started, voters_are
from .replicas import OFFSETS, SETTINGS, copied, partitions, strom, transact
from .words import brokers, quorum


def run(node, line, records=b""):
    words = [binary(), *line.split(), "-b", node.bootstrap]
    return subprocess.run(words, input=records, capture_output=True, timeout=120, check=False)


def refusal(node, line):
    done = run(node, line)
    assert done.returncode == 1, (line, done)
    return (done.stdout + done.stderr).decode()


def modes(node):
    return {each["node"]: each["mode"] for each in strom(node, "cluster", "status")["nodes"]}


def healthy(node, voters):
    until(lambda: voters_are(node, voters) and run(node, "cluster status --check").returncode == 0, "health", pause=0.1)


def everywhere(cluster, condition, what):
    until(lambda: all(condition(node) for node in cluster.nodes if node.process.poll() is None), what)


def create(cluster, topic, count, *options):
    strom(cluster.nodes[0], "topic", "create", topic, "--partitions", str(count), *options)
    everywhere(cluster, lambda node: len(partitions(node, topic)) == count, topic)


def holders(node, topic):
    return {broker for each in partitions(node, topic) for broker in each["ReplicaNodes"]}


def leaders(node, topic):
    return [each["LeaderId"] for each in partitions(node, topic)]


def stays_out(node):
    try:
        node.start()
    except NotReady as failure:
        assert "was decommissioned" in str(failure), failure
    else:
        raise AssertionError(f"node {node.node} has returned")


def test_maintenance(cluster_of):
    """A node in maintenance leads only what no other can, also after a restart, and keeps its replicas."""
    cluster = cluster_of(3, ["leader.imbalance.check.interval.seconds=1"])
    first, second, third = cluster.nodes
    healthy(first, [1, 2, 3])
    create(cluster, "all", 6)
    create(cluster, "single", 3, "--replicas", "1")
    before = leaders(first, "all")
    assert "no broker 9" in refusal(first, "cluster maintenance 3 9")
    assert strom(first, "cluster", "maintenance", "3") == [{"node": 3, "mode": "maintenance", "leads": 1}]
    third.restart()
    healthy(first, [1, 2, 3])
    assert modes(first) == {1: "active", 2: "active", 3: "maintenance"}
    run(first, "topic elect all")
    create(cluster, "new", 6)
    assert 3 not in leaders(first, "all") + leaders(first, "new") and holders(first, "new") == {1, 2, 3}

    strom(first, "cluster", "maintenance", "1")
    second.end()
    until(lambda: set(leaders(first, "all")) <= {1, 3}, "nodes in maintenance lead rather than none")
    second.start()
    until(lambda: set(leaders(first, "all")) == {2}, "they give way again")
    strom(first, "cluster", "maintenance", "1", "3", "--end")
    until(lambda: leaders(first, "all") == before, "the former leaders")


def test_interrupted_decommission(cluster_of):
    """The controller and a dead node leave, although the command is interrupted. Their ids can be used again."""
    cluster = cluster_of(5)
    first, second, fifth = cluster.node(1), cluster.node(2), cluster.node(5)
    healthy(first, [1, 2, 3])
    create(cluster, "large", 5)
    for partition in range(5):
        assert run(first, f"produce large --partition {partition}", (b"x" * 99_999 + b"\n") * 40).returncode == 0
    assert "no node 9" in refusal(first, "cluster decommission 9")
    assert "cannot leave" in refusal(first, "cluster decommission 3 4 5")
    assert strom(first, "cluster", "decommission", "1", "--dry-run") and set(modes(first).values()) == {"active"}

    def interrupt():
        # On a busy machine the time may pass before a move has begun.
        until(lambda: "to be copied" in refusal(second, "cluster decommission 1 --throttle 1KB --timeout 3s"), "a move", 90)
        assert modes(second)[1] == "leaving" and strom(second, "topic", "reassign")

    def is_free(node):
        # A broker lists its rates only if they are set.
        for resource, count in ("--topic large", 2), (f"--broker {node.node}", 0):
            lines = run(node, f"config describe {resource}").stdout.splitlines()
            throttles = [line for line in lines if b".replication.throttled." in line.split()[0]]
            assert len(throttles) == count and all(b" default " in line for line in throttles), throttles
        return not strom(node, "topic", "reassign")

    interrupt()
    create(cluster, "later", 10)
    assert 1 not in holders(second, "later")
    assert "being decommissioned" in refusal(second, "topic reassign later --to 1,2,3")
    strom(second, "cluster", "decommission", "1", "--cancel")
    everywhere(cluster, is_free, "no move and no throttle")
    assert modes(second)[1] == "active"

    interrupt()
    fifth.end(signal.SIGKILL)
    assert strom(first, "cluster", "decommission", "1", "5", "--throttle", "1GB") == [1, 5]
    assert first.process.wait(30) == 0
    healthy(second, [2, 3, 4])
    assert strom(second, "cluster", "decommission", "1", "5") == [1, 5]
    everywhere(cluster, is_free, "no throttle")
    until(lambda: copied(second, "large", {2, 3, 4}), "three replicas")
    assert run(second, "consume large").stdout.count(b"\n") == 200
    for node in first, fifth:
        node.port = 0
        stays_out(node)
    shutil.rmtree(fifth.data)
    fifth.arguments, fifth.settings = [], ["node.id=5", f"strom.join={second.bootstrap}"]
    assert fifth.start().cluster == second.cluster
    until(lambda: modes(second) == dict.fromkeys((2, 3, 4, 5), "active"), "a new node 5")


def test_cluster_shrinks_to_one():
    """Three nodes become one, and a single broker hands all over to another; the brokers' own topics follow."""
    for count, leaving in (3, ["1", "3"]), (2, ["1"]):
        with Cluster.joined(count, SETTINGS) as cluster:
            first, second = cluster.nodes[:2]
            healthy(first, [1, 2, 3] if count == 3 else [1])
            create(cluster, "orders", 3, "--replicas", "1")
            transact(first, "orders")
            assert "would remain" in refusal(first, f"cluster decommission 2 {' '.join(leaving)}")
            strom(first, "cluster", "decommission", *leaving)
            assert {node.process.wait(30) for node in cluster.others(2)} == {0}
            second.restart()
            healthy(second, [2])
            assert copied(second, OFFSETS, {2})
            transact(second, "orders")
            assert run(second, "consume orders").stdout == b"x\nx\n"


def test_replaced_controller():
    """A separate controller hands its vote to a new one, and does not take it back by itself."""
    ports = list(free_ports(4))
    found = "controller.quorum.bootstrap.servers=" + ",".join(f"127.0.0.1:{port}" for port in ports[:3])
    nodes = separated(ports[:3], found)
    nodes[2].settings.append("controller.quorum.auto.join.enable=true")
    with started(nodes) as cluster:
        broker = cluster.node(4)
        healthy(broker, [1, 2, 3])
        own = ["process.roles=controller", "node.id=6", f"listeners=CONTROLLER://127.0.0.1:{ports[3]}"]
        cluster.nodes.append(Node([*SHARED, found, *own]).start())
        strom(broker, "cluster", "decommission", "3")
        assert cluster.node(3).process.wait(30) == 0
        stays_out(cluster.node(3))
        healthy(broker, [1, 2, 6])


def test_nothing_of_stroms_own_before_the_upgrade():
    with node_at_level_0() as first:
        for line in ("cluster decommission 1", "cluster maintenance 1", "config set --broker all strom.nodes.leaving=1",
                     "topic create a --config strom.lake=iceberg", "topic create b --config confluent.value.schema.validation=true",
                     "topic create c --config strom.index=key", "topic create d --config strom.deletion.protection=true"):
            assert "strom cluster upgrade" in refusal(first, line)


def test_named_voter_is_kept():
    """Nothing changes for a voter that the settings name."""
    with Cluster.configured(3) as cluster:
        first = cluster.nodes[0]
        healthy(first, [1, 2, 3])
        until(lambda: "controller.quorum.voters names node 3" in refusal(first, "cluster decommission 3"), "the refusal")
        assert "without a broker" in refusal(first, "config set --broker all strom.nodes.leaving=1,2,3")
        assert "IDs of" in refusal(first, "config set --broker all strom.nodes.maintenance=three")
        assert "of all brokers" in refusal(first, "config set --broker 1 strom.nodes.maintenance=1")
        assert set(modes(first).values()) == {"active"}


def test_racks_kept(cluster_of):
    """Replicas and the vote stay in their rack, although its other broker is in maintenance."""
    cluster = cluster_of(1, ["broker.rack=a"])
    first = cluster.nodes[0]
    for racks in "bc", "a":
        for rack in racks:
            cluster.join([f"broker.rack={rack}"])
        healthy(first, [1, 2, 3])
    create(cluster, "orders", 4)
    assert b"4 partitions will be in fewer racks" in run(first, "cluster decommission 3 --dry-run").stderr
    cluster.join(["broker.rack=c"])
    everywhere(cluster, lambda node: len(brokers(node)) == 5, "five brokers")
    strom(first, "cluster", "maintenance", "5")
    strom(first, "cluster", "decommission", "3")
    healthy(first, [1, 2, 5])
    until(lambda: all(5 in each["ReplicaNodes"] for each in partitions(first, "orders")), "replicas in rack c")
    until(lambda: [each["ReplicaId"] for each in quorum(first)["Observers"]] == [4], "no trace of node 3")
    until(lambda: run(first, "cluster decommission 3 --dry-run").stdout == b"node 3: decommissioned already\n", "one line")


def test_dry_run_warns(cluster_of):
    """A dry run tells what will be worse, and does not promise what the quorum would refuse."""
    cluster = cluster_of(3, [*SETTINGS, "default.replication.factor=3"])
    first, second, _ = cluster.nodes
    healthy(first, [1, 2, 3])
    create(cluster, "orders", 1, "--replicas", "2")
    transact(first, "orders")
    until(lambda: "strom cluster decommission" in refusal(first, "cluster drain 3"), "the advice")
    told = run(first, "cluster decommission 3 --dry-run").stderr
    assert b"two voters will remain" in told and b"default.replication.factor=3" in told, told
    second.end()
    until(lambda: "too few voters would run" in refusal(first, "cluster decommission 3 --dry-run"), "the refusal")
    cluster.join(SETTINGS)
    until(lambda: b"will wait for it" in run(first, "cluster decommission 3 --dry-run").stderr, "the warning")


def test_table_kept(cluster_of):
    """A node stays while it has the only copy of a table."""
    cluster = cluster_of(1)
    first = cluster.nodes[0]
    create(cluster, "orders", 1, "--config", "strom.lake=iceberg")
    assert run(first, "produce orders", b"x\n").returncode == run(first, "lake flush orders").returncode == 0
    cluster.join()
    until(lambda: "tables do not move" in refusal(first, "cluster decommission 1"), "the refusal")
    strom(first, "config", "delete", "--topic", "orders", "strom.lake")
    until(lambda: run(first, "lake drop orders").returncode == 0, "the drop")
    strom(first, "cluster", "decommission", "1")


def test_throttled_rounds(cluster_of):
    """More replicas of one topic move with a throttle than a setting can list. Long ids make that cheap."""
    old, new = 2_000_000_001, 2_000_000_002
    cluster = cluster_of(1, [f"node.id={old}"])
    create(cluster, "wide", 1100)
    second = cluster.join([f"node.id={new}"])
    healthy(second, [old])
    strom(second, "cluster", "decommission", str(old), "--throttle", "1GB")
    assert holders(second, "wide") == {new}
    assert str(new).encode() not in run(second, "config describe --topic wide").stdout
