"""What an operator does to a cluster with share groups, and what the status command then says."""

import contextlib
import json
import pathlib
import signal
import subprocess
import tempfile

from conformance.lib import logs
from conformance.lib.broker import connect
from conformance.lib.shares import ACCEPT, Queue, Worker, counted
from lib.cluster import Cluster, Node, until
from lib.commands import run
from lib.crew import SETTINGS
from lib.strom import binary

from .leaders import GROUPS, STATE, await_copies, leader, partition

COORDINATOR_NOT_AVAILABLE = 15


def strom(node, *words):
    return json.loads(run(node, *words, "--json", seconds=None).stdout)


def alerts(node):
    return [each for each in strom(node, "cluster", "status")["problems"] if "missingShareState" in each.values()]


def begun(node):
    """A queue without members that has finished two records of five."""
    queue = Queue(to=node.bootstrap).put(2)
    queue.worker().gets(counted(range(2))).acknowledge((0, 1, ACCEPT)).leave()
    return queue.put(3)


def test_the_status_tells_of_lost_state_and_a_reset_mends_it(enter):
    node = enter(Node(SETTINGS))
    queue = begun(node)
    worker = queue.worker()
    Queue(to=node.bootstrap).worker()
    request = {"GroupId": queue.group, "Topics": [{"TopicId": queue.id, "Partitions": [{"Partition": 0}]}]}
    queue.c.call("DeleteShareGroupState", 0, request)
    [alert] = until(lambda: alerts(node), "the alert", pause=0.3)
    assert f"{queue.topic}:0" in str(alert), alert
    worker.leave()
    queue.reset({0: 2})
    queue.worker().gets(counted(range(2, 5)))
    until(lambda: not alerts(node), "the end of the alert", pause=0.3)


def test_the_status_tells_why_members_get_no_partitions(enter):
    node = enter(Node(SETTINGS))
    begun(node)
    strom(node, "config", "set", "--topic", STATE, "max.message.bytes=70")
    worker = Worker(Queue(to=node.bootstrap))
    worker.join()
    [alert] = until(lambda: worker.beat() and alerts(node), "the alert", pause=0.3)
    assert "larger than a record" in str(alert), alert


def test_a_group_that_cannot_be_deleted_without_the_feature_keeps_its_position(enter):
    node = enter(Node(SETTINGS))
    queue = begun(node)
    strom(node, "cluster", "downgrade", "--feature", "share.version=0")
    assert queue.c.call("DeleteGroups", 1, {"GroupsNames": [queue.group]})["Results"][0]["ErrorCode"]
    strom(node, "cluster", "upgrade")
    queue.worker().gets(counted(range(2, 5)))


def move(node, topic, *nodes):
    replicas = [each.node for each in nodes]
    topics = [{"Name": topic, "Partitions": [{"PartitionIndex": 0, "Replicas": replicas}]}]
    with connect(to=node.bootstrap) as c:
        c.call("AlterPartitionReassignments", 0, {"Topics": topics})
    until(lambda: partition(node, topic)["ReplicaNodes"] == replicas, f"the move of {topic}", pause=0.05)


def test_a_paused_coordinator_does_not_delete_what_its_successor_has_stored(cluster_of):
    cluster = cluster_of(1, SETTINGS)
    old = cluster.nodes[0]
    queue = begun(old)
    keeper, third = cluster.join(SETTINGS), cluster.join(SETTINGS)
    await_copies(cluster, GROUPS, STATE)
    follower = cluster.join(SETTINGS)
    move(old, STATE, keeper, follower, third)
    strom(keeper, "config", "set", "--topic", STATE, "min.insync.replicas=3")
    assert leader(cluster.nodes, GROUPS) is old
    # With too few replicas the keeper refuses the deletion, and the group's coordinator repeats it.
    follower.end()
    until(lambda: follower.node not in partition(keeper, STATE)["IsrNodes"], "two replicas in sync")
    deletion = connect(to=old.bootstrap)
    deletion.send("DeleteGroups", 1, {"GroupsNames": [queue.group]})
    until(lambda: not queue.offsets(), "the start of the deletion")
    assert strom(keeper, "cluster", "status")["problems"]
    old.pause()
    queue.c = connect(to=leader([keeper, third], GROUPS).bootstrap)
    strom(keeper, "config", "set", "--topic", STATE, "min.insync.replicas=1")
    until(lambda: queue.reset({0: 3})["Responses"][0]["Partitions"][0]["ErrorCode"] == 0, "the reset")
    old.resume()
    deletion.receive(30)
    assert (told := queue.offsets())[queue.topic, 0]["StartOffset"] == 3, told


def test_a_late_request_of_a_deposed_coordinator_changes_no_state(cluster_of):
    """The test sends the requests itself, since a pause hits the moment before one only by chance."""
    def answer(api, epoch, **fields):
        topics = [{"TopicId": queue.id, "Partitions": [{"CoordinatorEpoch": epoch, **fields}]}]
        with connect(to=old.bootstrap) as c:
            return c.call(api, 0, {"GroupId": queue.group, "Topics": topics})["Results"][0]["Partitions"][0]["ErrorCode"]

    cluster = cluster_of(1, SETTINGS)
    old = cluster.nodes[0]
    queue = begun(old)
    deposed = partition(old, GROUPS)["LeaderEpoch"]
    new, _ = cluster.join(SETTINGS), cluster.join(SETTINGS)
    await_copies(cluster, GROUPS, STATE)
    move(old, GROUPS, new, cluster.nodes[2])
    queue.c = connect(to=new.bootstrap)
    until(lambda: queue.reset({0: 3})["Responses"][0]["Partitions"][0]["ErrorCode"] == 0, "the reset")
    assert answer("DeleteShareGroupState", deposed) == COORDINATOR_NOT_AVAILABLE
    assert answer("InitializeShareGroupState", deposed, StateEpoch=100, StartOffset=1) == COORDINATOR_NOT_AVAILABLE
    assert queue.offsets()[queue.topic, 0]["StartOffset"] == 3
    assert answer("DeleteShareGroupState", partition(old, GROUPS)["LeaderEpoch"]) == 0


@contextlib.contextmanager
def parted(settings):
    """A queue of eight records, of which 2, 6 and 7 are not finished; its second replica is down, and has only five."""
    def elect(new, old):
        old.end()
        new.start()
        until(lambda: partition(first, queue.topic)["LeaderId"] == new.node or strom(first, "topic", "elect", queue.topic, "--unclean") is None,
              "an unclean election", 60)
        queue.c = connect(to=leader([first, new], queue.topic).bootstrap)
        queue.c.await_leaders(queue.topic)
        return worker.reconnect(new.bootstrap)

    with Cluster.joined(1, settings) as cluster:
        first = cluster.nodes[0]
        queue = begun(first)
        ahead, _ = cluster.join(settings), cluster.join(settings)
        await_copies(cluster, GROUPS, STATE)
        behind = cluster.join(settings)
        worker = queue.worker()
        move(first, queue.topic, ahead, behind)
        behind.end()
        queue.c = connect(to=leader([first, ahead], queue.topic).bootstrap)
        queue.put(3)
        worker.reconnect(ahead.bootstrap).gets(counted(range(2, 8))).acknowledge((3, 5, ACCEPT))
        yield queue, elect, ahead, behind


def test_after_each_unclean_election_a_group_gets_the_other_records_at_offsets_that_it_had_finished():
    with parted(SETTINGS) as (queue, elect, ahead, behind):
        worker = elect(behind, ahead)
        queue.put(2)
        worker.gets(counted([2, 5, 6])).acknowledge((2, 2, ACCEPT), (5, 6, ACCEPT))
        # The first log is back, and its record 6 was never finished.
        elect(ahead, behind).gets(counted(range(5, 8)))


def test_a_group_gets_the_records_of_an_unclean_leader_that_are_only_in_the_tier():
    def has_left_the_disk():
        logs.fill_up(queue.c, queue.topic)
        return int(min(pathlib.Path(behind.data, f"{queue.topic}-0").glob("*.log")).stem) > 7

    tier = ["remote.log.manager.task.interval.ms=100", "log.retention.check.interval.ms=100", "log.initial.task.delay.ms=0"]
    with tempfile.TemporaryDirectory() as store, parted([*SETTINGS, *tier, f"strom.tier=file://{store}"]) as (queue, elect, ahead, behind):
        worker = elect(behind, ahead)
        queue.put(2)
        strom(behind, "config", "set", "--topic", queue.topic, "remote.storage.enable=true", "segment.bytes=1048576", "local.retention.ms=1")
        until(has_left_the_disk, "the uploads", 60, pause=0.3)
        taken = {}
        until(lambda: taken.update(worker.take()) or 6 in taken, "the new records")
        assert sorted(taken)[:3] == [2, 5, 6], taken


def test_a_group_gets_the_new_records_at_offsets_that_a_power_loss_has_freed(enter):
    node = enter(Node([*SETTINGS, "strom.durability=async"]))
    queue = Queue(to=node.bootstrap).put(2, 3)
    queue.worker().gets(counted(range(5))).acknowledge((0, 4, ACCEPT)).leave()
    node.end(signal.SIGKILL)
    # The second batch was only in the page cache.
    [segment] = pathlib.Path(node.data, f"{queue.topic}-0").glob("*.log")
    stored = segment.read_bytes()
    segment.write_bytes(stored[:12 + int.from_bytes(stored[8:12])])
    queue.c = connect(to=node.start().bootstrap)
    queue.c.await_leaders(queue.topic)
    queue.put(4).worker().gets(counted(range(2, 6)))


def test_a_restored_cluster_delivers_the_records_that_waited():
    with tempfile.TemporaryDirectory() as store:
        settings = [*SETTINGS, f"strom.tier=file://{store}", "strom.tier.catalog.interval.ms=100",
                    "remote.log.manager.task.interval.ms=100"]
        new = Node(settings)

        def restore(*words):
            line = [binary(), "cluster", "restore", "--from", f"file://{store}", "--data-dir", new.data, "--json", *words]
            return json.loads(subprocess.run(line, capture_output=True, check=True).stdout)

        with Node(SETTINGS) as old:
            queue = begun(old)
            strom(old, "config", "set", "--group", queue.group, "share.auto.offset.reset=latest")
            strom(old, "cluster", "maintenance", "1")
            old.settings = settings
            old.restart()
            strom(old, "config", "set", "--topic", queue.topic, "remote.storage.enable=true", "segment.bytes=1048576")
            logs.fill_up(connect(to=old.bootstrap), queue.topic)
            until(lambda: (told := restore("--dry-run"))["groups"] and told["partitions"][0]["restored"]["endOffset"] >= 5,
                  "the catalog", pause=0.2)
        # The file of a former node may name the lost cluster.
        new.settings.append(join := f"strom.join={old.bootstrap}")
        assert restore("--override", join)["groups"] == [queue.group]
        with new:
            line = [binary(), "consume", queue.topic, "--share", queue.group, "-n", "3", "--json", "-b", new.bootstrap]
            records = subprocess.run(line, capture_output=True, check=True, timeout=60).stdout.splitlines()
            assert [json.loads(record)["offset"] for record in records] == [2, 3, 4]
            assert strom(new, "cluster", "status")["nodes"][0]["mode"] == "active"
