"""A follower that keeps writes waiting leaves the in-sync set, and is there again when its partition needs it."""

import urllib.request
from concurrent.futures import ThreadPoolExecutor

from conformance.lib import wire
from conformance.lib.broker import connect
from lib.api import SERVED, Api
from lib.cluster import until
from lib.commands import run
from lib.faults.brokers import FaultyCluster

# No session ends and no follower lags for too long in these tests, so only the rule for slow followers can drop one.
PATIENT = [*SERVED, "broker.session.timeout.ms=600000", "replica.lag.time.max.ms=600000", "min.insync.replicas=2"]


def create(leader, name):
    """A topic with one partition on all brokers, which `leader` leads."""
    brokers = [leader.number, *({1, 2, 3} - {leader.number})]
    wish = {"Name": name, "NumPartitions": -1, "ReplicationFactor": -1, "Assignments": [{"BrokerIds": brokers}]}
    with connect(to=leader.bootstrap, timeout=30) as connection:
        assert connection.call("CreateTopics", 4, {"timeoutMs": 30000, "Topics": [wish]})["Topics"][0]["ErrorCode"] == 0
    until(lambda: write(leader, name) == 0, "the first record")


def write(leader, name):
    data = [{"Name": name, "PartitionData": [{"Index": 0, "Records": wire.batch([b"record"])}]}]
    with connect(to=leader.bootstrap, timeout=60) as connection:
        answer = connection.call("Produce", 7, {"Acks": -1, "TimeoutMs": 50_000, "TopicData": data}, timeout=60)
    return answer["Responses"][0]["PartitionResponses"][0]["ErrorCode"]


def in_sync(node, name):
    with connect(to=node.bootstrap) as connection:
        return sorted(connection.call("Metadata", 5, {"Topics": [{"Name": name}]})["Topics"][0]["Partitions"][0]["IsrNodes"])


def metrics(node):
    with urllib.request.urlopen(f"http://{node.admin}/metrics", timeout=30) as page:
        return page.read().decode()


def test_a_cut_link_stops_no_write_and_is_explained():
    with FaultyCluster(3, PATIENT, voter_count=1) as cluster:
        leader = cluster.nodes[1]
        create(leader, "busy")
        create(leader, "idle")
        cluster.links.cut((2, 3), (3, 2))
        assert write(leader, "busy") == 0
        until(lambda: in_sync(leader, "busy") == [1, 2], "the follower has left")
        assert in_sync(leader, "idle") == [1, 2, 3]
        cause = "node 2 holds node 3 out of 1 in-sync set, because a record waited"
        until(lambda: cause in run(leader, "cluster", "status").stdout, "the status names the cause")
        until(lambda: cause in str(Api(leader).get("/cluster")), "the HTTP API names it")
        assert 'strom_broker_held_out{broker="3",reason="slow"} 1' in metrics(leader)
        assert leader.says(cause)
        # A restart is a remedy, so it ends the hold.
        cluster.links.restore((2, 3), (3, 2))
        cluster.nodes[2].restart()
        until(lambda: in_sync(leader, "busy") == [1, 2, 3], "the follower has returned")
        until(lambda: "strom_broker_held_out{" not in metrics(leader), "nobody is held out")


def test_a_slow_follower_replaces_a_member_that_stops():
    with FaultyCluster(3, PATIENT, voter_count=1) as cluster:
        leader, member, slow = cluster.nodes
        create(leader, "t")

        def is_dropped():
            assert write(leader, "t") == 0
            return in_sync(leader, "t") == [1, 2]

        slow.slow_down(1.5)
        until(is_dropped, "the follower has left", 60, ignored=())
        slow.slow_down(0)
        with ThreadPoolExecutor() as pool:
            stop = pool.submit(member.end)

            def is_replaced():
                assert write(leader, "t") == 0
                return stop.done() and in_sync(leader, "t") == [1, 3]

            until(is_replaced, "the follower has returned", pause=0, ignored=())
