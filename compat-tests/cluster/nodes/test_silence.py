"""A broker that answers nothing loses its partitions long before its session ends."""

import time
import urllib.request

from conformance.lib.broker import connect
from lib.api import SERVED, Api
from lib.cluster import until
from lib.commands import run, strom

from .leaders import await_words, create, write
from .partitions import await_state, state
from .words import brokers, controller

# No session ends in these tests, so only a hold can move a partition.
SETTINGS = ["broker.session.timeout.ms=600000", "strom.broker.silence.timeout.ms=1000",
            "offsets.topic.num.partitions=3", "transaction.state.log.num.partitions=3"]
COORDINATED = [{"Name": "__consumer_offsets"}, {"Name": "__transaction_state"}]


def coordinated(node):
    with connect(to=node.bootstrap) as connection:
        topics = connection.call("Metadata", 5, {"Topics": COORDINATED})["Topics"]
    return [partition for topic in topics for partition in topic["Partitions"]]


def test_others_take_over_from_a_frozen_broker_until_it_has_answered_for_a_while(three_voters):
    cluster = three_voters([*SETTINGS, *SERVED])
    first = controller(cluster.nodes)
    second, lost = cluster.others(first.node)
    led, followed, pair = create([lost, second, first]), create([second, lost, first]), create([lost, first])
    write(lost, led, b"before")
    strom(second, "topic", "create", "keyed", "--partitions", "3", "--config", "cleanup.policy=compact", "--config", "strom.index=key")
    strom(second, "produce", "keyed", "-K", ":", text="a:1\n")
    until(lambda: Api(second).get("/topics/keyed/keys/a"), "the index")
    lost.pause()
    began = time.monotonic()
    assert Api(second).get("/topics/keyed/keys/a")["record"]["key"] == "a"
    assert time.monotonic() - began < 7, "the lookup has waited for the timeout of its request"
    for name in led, followed:
        await_state(second, name, second, [first, second])
    assert write(second, led, b"after") == 1
    assert write(second, followed, b"after") == 0
    assert state(second, pair) == (lost.node, sorted([lost.node, first.node]))
    assert lost.node in brokers(second)
    cause = f"node {lost.node} is held out, because it has not answered"
    until(lambda: cause in run(second, "cluster", "status").stdout, "the status names the cause")
    with urllib.request.urlopen(f"http://{second.admin}/metrics", timeout=30) as page:
        assert f'strom_broker_held_out{{broker="{lost.node}",reason="silent"}} 1' in page.read().decode()

    lost.resume()
    for name in led, followed:
        until(lambda: state(second, name) == (second.node, [1, 2, 3]), f"the return to {name}", 60, pause=0.1)
    await_words([first, second], "a broker is held out no more")


def test_a_new_controller_moves_the_coordinators_of_its_frozen_predecessor(three_voters):
    cluster = three_voters(SETTINGS)
    with connect(to=cluster.nodes[0].bootstrap) as connection:
        for kind in 0, 1:
            until(lambda: connection.call("FindCoordinator", 2, {"Key": "a", "KeyType": kind})["ErrorCode"] == 0, "a coordinator")
    lost = controller(cluster.nodes)
    second, third = cluster.others(lost.node)
    name = create([lost, second, third])
    until(lambda: [len(each["IsrNodes"]) for each in coordinated(second)] == [3] * 6, "three replicas in sync")
    lost.pause()
    await_state(second, name, second, [second, third])
    assert write(second, name, b"after") == 0
    rest = {second.node, third.node}
    until(lambda: all(each["LeaderId"] in rest and set(each["IsrNodes"]) == rest for each in coordinated(second)), "other coordinators")
    for kind in "group", "txn":
        strom(second, kind, "list")
