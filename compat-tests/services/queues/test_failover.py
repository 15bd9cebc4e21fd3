"""Three brokers, of which the leader of the partition, or a coordinator, is killed or paused."""

import signal

import pytest
from conformance.lib.broker import connect, expect
from conformance.lib.cluster import configure, create_assigned
from conformance.lib.groups import new_group
from conformance.lib.shares import ACCEPT, REJECT, RELEASE, Queue, Worker, counted, parts
from lib.cluster import Cluster, until
from lib.crew import SETTINGS, Crew, Interruption

from .dead_letters import COPY, ENABLED, TOPIC, letters
from .leaders import GROUPS, STATE, await_copies, leader

NOT_LEADER = 6


@pytest.fixture(scope="module")
def cluster():
    with Cluster.configured(3, [*SETTINGS, "min.insync.replicas=2", "auto.leader.rebalance.enable=false"]) as cluster:
        yield cluster


def replicated(cluster):
    """A queue whose leader is not its share coordinator, and a member. Both are connected to the leader."""
    with connect(to=cluster.bootstrap) as c:
        for kind, key, topic in (0, "any", GROUPS), (2, f"any:{'A' * 22}:0", STATE):
            c.call("FindCoordinator", 6, {"KeyType": kind, "CoordinatorKeys": [key]})
            await_copies(cluster, topic)
            configure(c, "strom.pinned", "true", kind=2, resource=topic)
    keeper, home = leader(cluster.nodes, STATE), leader(cluster.nodes, GROUPS)
    first, second = cluster.others(keeper.node)
    with connect(to=home.bootstrap) as c:
        topic = create_assigned(c, new_group(), [first.node, second.node, keeper.node])
    queue = Queue(topic=topic, to=home.bootstrap)
    worker = queue.worker().reconnect(first.bootstrap)
    queue.c = connect(to=first.bootstrap)
    queue.c.await_leaders(topic)
    until(lambda: queue.settings()["share.auto.offset.reset"] == "earliest", "the leader knows the group's setting")
    return queue, worker


def test_a_follower_names_the_leader(cluster):
    queue, _ = replicated(cluster)
    first = leader(cluster.nodes, queue.topic)
    answer = Worker(queue, c=connect(to=cluster.others(first.node)[0].bootstrap)).fetch()
    expect(parts(answer)[0]["ErrorCode"], NOT_LEADER)
    assert parts(answer)[0]["CurrentLeader"]["LeaderId"] == first.node, answer
    assert [(each["NodeId"], each["Port"]) for each in answer["NodeEndpoints"]] == [(first.node, first.port)], answer


def test_a_dead_letter_reaches_another_broker(cluster):
    queue, worker = replicated(cluster)
    other = cluster.others(queue.c.node())[0]
    with connect(to=other.bootstrap) as c:
        topic = c.create_topic(configs=ENABLED, name=f"dlq.{queue.topic}")
        queue.put(1, size=9).configure({TOPIC: topic, COPY: "true"})
        worker.gets({0: 1}).acknowledge((0, 0, REJECT))
        assert [letter.value for letter in letters(c, topic, 1)] == [bytes(9)]


def test_a_new_leader_goes_on_and_the_paused_one_confirms_nothing(cluster):
    queue, worker = replicated(cluster)
    queue.put(2, 4)
    worker.gets(counted(range(6))).acknowledge((0, 1, ACCEPT), (3, 5, ACCEPT, RELEASE, REJECT))
    old = leader(cluster.nodes, queue.topic)
    old.pause()
    try:
        # Right after the signal, some of its threads still run.
        new = leader(cluster.others(old.node), queue.topic)
        worker.ask((2, 2, ACCEPT), MaxRecords=0)
        successor = Worker(queue, c=connect(to=new.bootstrap)).gets({2: 1, 4: 2}).gets_nothing()
    finally:
        old.resume()
    assert parts(worker.answer())[0]["AcknowledgeErrorCode"] != 0
    successor.acknowledge((2, 2, RELEASE)).gets({2: 2})


def test_a_leader_that_does_not_know_of_its_successor_delivers_nothing(cluster):
    queue, worker = replicated(cluster)
    queue.put(1)
    worker.gets({0: 1}).acknowledge((0, 0, ACCEPT))
    # This is the first thing that a successor does.
    topics = [{"TopicId": queue.id, "Partitions": [{"Partition": 0, "LeaderEpoch": 1000}]}]
    with connect(to=leader(cluster.nodes, STATE).bootstrap) as c:
        read = c.call("ReadShareGroupState", 0, {"GroupId": queue.group, "Topics": topics})
    expect(read["Results"][0]["Partitions"][0]["ErrorCode"], 0)
    queue.put(1)
    assert not any(part["AcquiredRecords"] for part in parts(worker.fetch()).values())
    expect(parts(worker.fetch(MaxWaitMs=15000))[0]["ErrorCode"], NOT_LEADER)


def finish_without(cluster, topic=None):
    """Kills the leader of a topic, by default the queue's, in the middle of the work."""
    queue, _ = replicated(cluster)
    queue.put(*[10] * 100)
    victim = leader(cluster.nodes, topic or queue.topic)
    work = Interruption(lambda: victim.end(signal.SIGKILL), 305)
    try:
        with Crew(queue, 4, work, {"bootstrap.servers": cluster.bootstrap}) as crew:
            crew.await_all(range(1000))
            queue.c = connect(to=leader(cluster.others(victim.node), GROUPS).bootstrap)
            queue.await_lag(0, seconds=60)
    finally:
        if victim.process.poll() is not None:
            victim.start()


def test_consumers_finish_when_the_leader_is_killed(cluster):
    finish_without(cluster)


def test_consumers_finish_when_the_share_coordinator_is_killed(cluster):
    finish_without(cluster, STATE)


def test_consumers_finish_when_the_group_coordinator_is_killed(cluster):
    finish_without(cluster, GROUPS)
