"""A broker that answers nothing loses its partitions long before its session ends."""

from conformance.lib.broker import connect
from lib.cluster import until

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
    cluster = three_voters(SETTINGS)
    first = controller(cluster.nodes)
    second, lost = cluster.others(first.node)
    led, followed, pair = create([lost, second, first]), create([second, lost, first]), create([lost, first])
    write(lost, led, b"before")
    lost.pause()
    for name in led, followed:
        await_state(second, name, second, [first, second])
    assert write(second, led, b"after") == 1
    assert write(second, followed, b"after") == 0
    assert state(second, pair) == (lost.node, sorted([lost.node, first.node]))
    assert lost.node in brokers(second)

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
