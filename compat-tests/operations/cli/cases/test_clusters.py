"""What an operator is told of a cluster of several nodes, and how its voters are changed."""
import signal

from lib.cluster import until
from lib.command_line import lines, strom, told


def nodes(cluster):
    """The nodes by their ids."""
    return {node["node"]: node for node in told("cluster", "status", broker=cluster)["nodes"]}


def voters(cluster):
    return {number for number, node in nodes(cluster).items() if node["voter"]}


def test_one_broker_is_a_cluster_too(broker):
    shown = lines(strom("cluster", "status", "--check", broker=broker))
    assert shown[0] == f"cluster  {broker.cluster}" and shown[1].startswith("leader   1 in epoch "), shown
    assert shown[2] == "voters   1: 1 up, 1 needed", shown
    assert shown[3].split() == ["NODE", "ADDRESS", "ROLES", "STATE", "LAG", "PARTITIONS", "RESTART"]
    assert shown[4].endswith("the cluster is offline meanwhile") and len(shown) == 5, shown
    assert lines(strom("cluster", "status", "--versions", broker=broker))[-1] == f"version  {strom('--version').split()[-1]}"
    assert "does not vote" in strom("cluster", "remove-voter", "9", broker=broker, code=1)
    assert "the only voter" in strom("cluster", "remove-voter", "1", broker=broker, code=1)
    assert "strom serve --join" in strom("cluster", "add-voter", "9", broker=broker, code=1)
    assert strom("cluster", "add-voter", "1", broker=broker) == "node 1: votes already\n"


def test_the_status_names_who_is_down_and_who_can_restart(cluster_of):
    cluster = cluster_of(3)
    until(lambda: voters(cluster) == {1, 2, 3}, "three voters")
    strom("topic", "create", "spread", "-p", "3", "-r", "1", broker=cluster)
    until(lambda: strom("cluster", "status", "--check", broker=cluster), "no problem")
    assert [node["restart"] for node in nodes(cluster).values()] == [{"keepsMajority": True, "offlinePartitions": 1}] * 3
    assert "no: 1 partition would be offline" in strom("cluster", "status", broker=cluster)

    cluster.node(3).end(signal.SIGKILL)
    until(lambda: nodes(cluster)[3]["state"] == "down", "node 3 is down")
    until(lambda: "no leader" in strom("cluster", "status", broker=cluster), "the alert of its partition")
    status = told("cluster", "status", broker=cluster)
    assert [node["restart"] and node["restart"]["keepsMajority"] for node in status["nodes"]] == [False, False, None], status
    problem, effect = status["problems"]
    assert problem["node"] == 3 and "1 partition with it" in problem["problem"], problem
    assert "no replica except on broker 3" in effect["problem"], effect
    strom("cluster", "status", "--check", broker=cluster, code=1)

    cluster.node(2).end(signal.SIGKILL)
    # The leader resigns when it has heard of no majority for three seconds.
    until(lambda: told("cluster", "status", broker=cluster.node(1))["leader"] is None, "no leader")
    status = told("cluster", "status", broker=cluster.node(1))
    assert "no node leads" in status["problems"][0]["problem"], status
    assert [node["state"] for node in status["nodes"]] == ["up", "down", "down"], status


def test_a_lost_voter_is_replaced(cluster_of):
    cluster = cluster_of(4)
    until(lambda: len(voters(cluster)) == 3, "three voters")
    observer, = set(nodes(cluster)) - voters(cluster)
    assert strom("cluster", "add-voter", str(observer), broker=cluster) == f"node {observer}: votes now\n"
    assert voters(cluster) == {1, 2, 3, 4}
    assert told("cluster", "remove-voter", str(observer), broker=cluster) == [observer]
    assert len(voters(cluster)) == 3

    lost = next(number for number in voters(cluster) if number != 1)
    cluster.node(lost).end(signal.SIGKILL)
    until(lambda: nodes(cluster)[lost]["state"] == "down", "a voter is down")
    assert strom("cluster", "remove-voter", str(lost), broker=cluster) == f"node {lost}: votes no more\n"
    # A node whose vote was taken away gets it back only by a command.
    strom("cluster", "add-voter", str(observer), broker=cluster)
    until(lambda: voters(cluster) == {1, 2, 3, 4} - {lost}, "three voters again")
