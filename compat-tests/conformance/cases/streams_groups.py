"""N-13: the members, tasks and offsets of streams groups (KIP-1071).

The cases expect each assignment at once: Kafka 4.3 and later need group.streams.assignment.interval.ms=0.
Some cases need RESTART, a group.streams.min.session.timeout.ms of at most 3000, or a group.streams.max.size of at most 10.
"""
import time

from cases.offsets import Transaction
from lib import groups
from lib.broker import connect, eventually, expect
from lib.case import case, skip
from lib.groups import FENCED_EPOCH, NO_GROUP, NONE, STALE_EPOCH, UNKNOWN_MEMBER, commit, committed, needs, setting
from lib.streams import DELAYED, NO_TAGS, SHUTDOWN, Thread, begin, described, part, set_for, settle, task_ids, tasks


def listed(c, group):
    return [(g["GroupType"], g["ProtocolType"], g["GroupState"]) for g in c.call("ListGroups", 5)["Groups"] if g["GroupId"] == group]


def delete(c, group):
    return c.call("DeleteGroups", 2, {"GroupsNames": [group]})["Results"][0]["ErrorCode"]


@case("N-13", "the first stream thread gets epoch 2 and all tasks; its group is described, listed, and deleted once empty")
def life():
    c, topic, group = begin()
    profile = {"RackId": "r", "ProcessId": "p", "ClientTags": [{"Key": "k", "Value": "v"}]}
    thread = Thread(group, part(topic), **profile)
    assert thread.join()["HeartbeatIntervalMs"] == setting(c, "group.streams.heartbeat.interval.ms", 5000)
    assert (thread.epoch, thread.active, thread.status) == (2, {("0", 0), ("0", 1)}, {})
    assert thread.confirm()["ActiveTasks"] is None and thread.beat()["ActiveTasks"] is None
    found = described(c, group, IncludeAuthorizedOperations=True)
    assert (found["GroupEpoch"], found["AssignmentEpoch"], found["AuthorizedOperations"]) == (2, 2, 0b1101_0100_1000)
    given = {"ActiveTasks": task_ids(thread.active), "StandbyTasks": [], "WarmupTasks": []}
    assert found["Members"] == [profile | {
        "MemberId": thread.id, "MemberEpoch": 2, "InstanceId": None, "ClientId": "conformance", "ClientHost": "/127.0.0.1",
        "TopologyEpoch": 0, "UserEndpoint": None, "TaskOffsets": [], "TaskEndOffsets": [], "IsClassic": False,
        "Assignment": given, "TargetAssignment": given}]
    assert listed(c, group) == [("streams", "streams", "Stable")]
    expect(delete(c, group), groups.NON_EMPTY)
    assert thread.leave()["MemberEpoch"] == -1
    expect(delete(c, group), (NONE, NO_GROUP))  # The check for expired offsets may have been faster.
    assert listed(c, group) == []


@case("N-13", "a task moves after its owner has given it up; wrong epochs → 110, tasks that do not exist → 42")
def handover():
    c, topic, group = begin()
    old, new = Thread(group, part(topic)), Thread(group, part(topic))
    old.join()
    both = task_ids(old.active)
    new.join()
    old.beat()
    old.confirm(ActiveTasks=both)
    new.beat()
    assert (old.epoch, old.active, new.epoch, new.active) == (2, {("0", 0)}, 3, set())
    assert described(c, group)["GroupState"] == "Reconciling"
    old.confirm()
    new.beat()
    assert (old.epoch, new.active) == (3, {("0", 1)})
    assert old.confirm(MemberEpoch=2)["MemberEpoch"] == 3, "an answer may have been lost"
    old.confirm(FENCED_EPOCH, MemberEpoch=2, ActiveTasks=both)
    old.beat(FENCED_EPOCH, MemberEpoch=2)
    assert "greater member epoch (4) than the one known by the group coordinator (3)" in old.beat(FENCED_EPOCH, MemberEpoch=4)["ErrorMessage"]
    old.beat(UNKNOWN_MEMBER, MemberId="nobody")
    for task in ("0", 2), ("0", -1), ("1", 0):
        old.confirm(groups.INVALID_REQUEST, ActiveTasks=task_ids({task}))
    assert tasks(old.join()["ActiveTasks"]) == {("0", 0)} and old.epoch == 3


@case("N-13", "tasks with state get standbys in other processes, which take over")
def standbys():
    c, topic, group = begin(partitions=1)
    set_for(c, group, "num.standby.replicas", 1)
    parts = part(topic, stores=[group]), part(c.create_topic(1))
    twins = settle(*(Thread(group, *parts, ProcessId="p") for _ in range(2)))
    assert [(len(t.active), t.standby) for t in twins] == [(1, set())] * 2
    threads = settle(*twins, *(Thread(group, *parts) for _ in range(3)))
    owner, = (t for t in twins if ("0", 0) in t.active)
    heir, = (t for t in threads if t.standby)
    assert heir not in twins and heir.standby == {("0", 0)}
    owner.leave()
    rest = settle(*(t for t in threads if t is not owner))
    assert (heir.active, heir.standby) == ({("0", 0)}, set()) and sum(len(t.standby) for t in rest) == 1
    set_for(c, group, "num.standby.replicas", 2)
    heir.until(lambda: sum(len(t.standby) for t in settle(*rest)) == 2)


@case("N-13", "the first assignment waits for streams.initial.rebalance.delay.ms, with epoch 1 and status 5")
def delay():
    _, topic, group = begin(delay=1500)
    thread, begun = Thread(group, part(topic)), time.monotonic()
    thread.join()
    assert (thread.epoch, thread.active, list(thread.status)) == (1, set(), [DELAYED])
    thread.until(lambda: thread.active)
    assert time.monotonic() - begun > 1.4 and (thread.epoch, thread.status) == (2, {})


@case("N-13", "a member with an old endpoint epoch is told which endpoint has which partitions")
def endpoints():
    c, topic, group = begin()
    set_for(c, group, "num.standby.replicas", 1)
    threads = settle(*(Thread(group, part(topic, stores=[group]), UserEndpoint={"Host": "h", "Port": port}) for port in (1, 65535)))
    answer = threads[0].beat()
    assert sorted(answer["PartitionsByUserEndpoint"], key=lambda entry: entry["UserEndpoint"]["Port"]) == [
        {"UserEndpoint": t.first["UserEndpoint"], "ActivePartitions": [{"Topic": topic, "Partitions": [p for _, p in t.active]}],
         "StandbyPartitions": [{"Topic": topic, "Partitions": [p for _, p in t.standby]}]} for t in threads]
    assert threads[0].beat(EndpointInformationEpoch=answer["EndpointInformationEpoch"])["PartitionsByUserEndpoint"] is None


@case("N-14", "StreamsGroupHeartbeat 1 takes the offsets of tasks, and tells only its members of missing client tags")
def heartbeat_1():
    c, topic, group = begin()
    needs(c, "StreamsGroupHeartbeat", 1)
    set_for(c, group, "rack.aware.assignment.tags", "zone,shelf")
    offsets = [{"SubtopologyId": "0", "Partition": 0, "Offset": 5}]
    new = Thread(group, part(topic), version=1, TaskOffsets=offsets, TaskEndOffsets=offsets, ClientTags=[{"Key": "zone", "Value": "a"}])
    answer = new.join()
    assert (answer["TaskOffsetIntervalMs"], answer["AcceptableRecoveryLag"], answer["TopologyDescriptionRequired"]) == (60000, 10000, False)
    assert len(new.active) == 2 and list(new.status) == [NO_TAGS] and "[shelf]" in new.status[NO_TAGS]
    new.beat(TaskOffsets=offsets, ClientTags=[{"Key": key, "Value": "a"} for key in ("zone", "shelf")])
    old = Thread(group, part(topic))
    old.join()
    assert NO_TAGS not in new.status | old.status


@case("N-14", "StreamsGroupDescribe 1 names the assignor; without a plug-in no description is stored, and an update → 35")
def describe_1():
    c, topic, group = begin()
    needs(c, "StreamsGroupDescribe", 1)
    thread, = settle(Thread(group, part(topic), version=1))
    for is_asked in False, True:
        found = described(c, group, version=1, IncludeTopologyDescription=is_asked)
        assert (found["AssignorName"], found["TopologyDescription"], found["TopologyDescriptionStatus"]) == ("sticky", None, int(is_asked))
    update = {"GroupId": group, "MemberId": thread.id, "TopologyDescription": {"Subtopologies": [{"SubtopologyId": "0", "Nodes": [{"Name": "n"}]}]}}
    expect(c.call("StreamsGroupTopologyDescriptionUpdate", 0, update)["ErrorCode"], groups.UNSUPPORTED)


@case("N-15", "a static stream thread leaves with -2, and its successor gets its tasks without a rebalance; too early → 111, too late → 82")
def static_members():
    c, topic, group = begin()
    needs(c, "StreamsGroupHeartbeat", 1)
    old, new = (Thread(group, part(topic), version=1, InstanceId="i", ProcessId="p") for _ in range(2))
    _, other = settle(old, Thread(group, part(topic)))
    epoch, held = old.epoch, old.active
    new.join(111)
    old.beat(UNKNOWN_MEMBER, InstanceId="nobody")
    assert old.beat(MemberEpoch=-2)["MemberEpoch"] == -2
    other.confirm()
    assert (other.epoch, len(other.active)) == (epoch, 1)
    new.join(RebalanceTimeoutMs=50000)
    assert (new.epoch, new.active) == (epoch, held)
    old.beat(82, MemberEpoch=epoch)
    found = described(c, group)
    assert (found["GroupEpoch"], {m["MemberId"]: m["InstanceId"] for m in found["Members"]}) == (epoch, {new.id: "i", other.id: None})
    new.leave()
    other.until(lambda: len(other.active) == 2)


@case("N-15", "a restart keeps the place of a static stream thread, both while it is away and for its successor", limit=120)
def static_restart():
    c, topic, group = begin()
    needs(c, "StreamsGroupHeartbeat", 1)
    threads = [Thread(group, part(topic), version=1, InstanceId=name, ProcessId=name) for name in "abba"]
    away, old = settle(*threads[:2])
    for thread in away, old:
        thread.beat(MemberEpoch=-2)
    threads[2].join()
    groups.restart()
    c = groups.ready(group)
    for thread in threads:
        thread.c = c
    threads[3].join()
    threads[2].beat()
    assert [thread.active for thread in threads[2:]] == [old.active, away.active]
    assert {member["MemberId"] for member in described(c, group)["Members"]} == {thread.id for thread in threads[2:]}


@case("N-13", "a request to shut the application down reaches all members, until the group is empty")
def shutdown():
    _, topic, group = begin()
    failed, other = settle(Thread(group, part(topic)), Thread(group, part(topic)))
    failed.leave(ShutdownApplication=True)
    other.beat()
    assert other.status[SHUTDOWN].startswith(f"Streams group member {failed.id} encountered a fatal error")
    other.leave()
    other.join()
    assert other.status == {}


@case("N-13", "a stream thread that keeps a revoked task beyond its rebalance timeout is removed")
def rebalance_timeout():
    _, topic, group = begin()
    slow, other = Thread(group, part(topic), RebalanceTimeoutMs=300), Thread(group, part(topic))
    slow.join()
    other.join()
    eventually(lambda: slow.beat(UNKNOWN_MEMBER))
    other.until(lambda: len(other.active) == 2)


@case("N-13", "a stream thread that is silent for streams.session.timeout.ms is removed", limit=60)
def session_timeout():
    c, topic, group = begin()
    if setting(c, "group.streams.min.session.timeout.ms", 45000) > 3000:
        skip("needs group.streams.min.session.timeout.ms of 3000 or less")
    set_for(c, group, "heartbeat.interval.ms", 500)
    set_for(c, group, "session.timeout.ms", 3000)
    silent, other = settle(Thread(group, part(topic)), Thread(group, part(topic)))
    begun = time.monotonic()
    assert silent.beat()["HeartbeatIntervalMs"] == 500
    other.until(lambda: len(other.active) == 2)
    assert time.monotonic() - begun > 2.9
    silent.beat(UNKNOWN_MEMBER)


@case("N-13", "a streams group keeps to the broker's bounds on its settings (→ 40) and its size (→ 81)")
def bounds():
    c, topic, group = begin()
    for name, value in ("num.standby.replicas", 3), ("session.timeout.ms", 60001), ("heartbeat.interval.ms", 1):
        resource = {"ResourceType": 32, "ResourceName": group, "Configs": [{"Name": f"streams.{name}", "Value": str(value)}]}
        expect(c.call("IncrementalAlterConfigs", 0, {"Resources": [resource]})["Responses"][0]["ErrorCode"], 40, name)
    if (size := setting(c, "group.streams.max.size", 11)) > 10:
        skip("needs group.streams.max.size of 10 or less")
    for code in [NONE] * size + [groups.GROUP_FULL]:
        Thread(group, part(topic), c=c).join(code)


@case("N-13", "an earlier member epoch commits the tasks held since then; else → 113, in a transaction → 22")
def offsets():
    c, topic, group = begin()
    old, = settle(Thread(group, part(topic)))
    _, new = settle(old, Thread(group, part(topic)))
    for thread, partition, epoch, code in [(old, 0, 3, NONE), (old, 0, 2, NONE), (old, 0, 1, STALE_EPOCH), (old, 0, 4, STALE_EPOCH),
                                           (old, 1, 2, STALE_EPOCH), (new, 1, 2, STALE_EPOCH), (new, 1, 3, NONE)]:
        commit(c, group, {(topic, partition): 5}, 9, epoch, thread.id, code)
    commit(c, group, {(topic, 0): 5}, 8, 3, old.id, groups.UNSUPPORTED)
    commit(c, group, {(topic, 0): 5}, 9, code=UNKNOWN_MEMBER)
    transaction = Transaction(c, group, topic, 6)
    expect(transaction.commit(group, topic, 7, MemberId=old.id, GenerationId=2), NONE)
    expect(transaction.commit(group, topic, 8, MemberId=new.id, GenerationId=2), groups.ILLEGAL_GENERATION)
    expect(transaction.commit(group, topic, 9, MemberId="nobody", GenerationId=3), UNKNOWN_MEMBER)
    transaction.end(True)
    assert eventually(lambda: committed(c, group, topic, stable=True))[topic, 0][0] == 7
    for member, epoch, code in (old.id, 3, NONE), (None, -1, NONE), (old.id, 2, STALE_EPOCH), ("nobody", 3, UNKNOWN_MEMBER):
        asked = {"GroupId": group, "MemberId": member, "MemberEpoch": epoch, "Topics": None}
        expect(c.call("OffsetFetch", 9, {"Groups": [asked]})["Groups"][0]["ErrorCode"], code)
    for thread, code in (old, groups.SUBSCRIBED), (new, NONE):
        thread.leave()
        answer = c.call("OffsetDelete", 0, {"GroupId": group, "Topics": [{"Name": topic, "Partitions": [{"PartitionIndex": 0}]}]})
        expect(answer["Topics"][0]["Partitions"][0]["ErrorCode"], code)


@case("N-13", "an empty group changes between classic and streams and keeps its offsets; one with members refuses")
def migration():
    c, topic, group = begin()
    member, thread = groups.Member(group).enter(), Thread(group, part(topic))
    expect(member.commit(topic, 5), NONE)
    assert thread.join(NO_GROUP)["ErrorMessage"] == f"Group {group} is not a streams group."
    member.leave()
    thread.join()
    expect(groups.Member(group).try_join()["ErrorCode"], groups.INCONSISTENT_PROTOCOL)
    expect(member.heartbeat(), UNKNOWN_MEMBER)
    thread.leave()
    groups.Consumer(group, topic).join(NO_GROUP)
    assert listed(c, group) == [("streams", "streams", "Empty")]
    groups.Member(group).enter()
    assert listed(c, group)[0][0] == "classic" and committed(c, group, topic)[topic, 0][0] == 5


@case("N-13", "a streams group goes on after a restart in the middle of a handover, and a deleted one stays away", limit=120)
def restart():
    c, topic, gone = begin()
    settle(Thread(gone, part(topic)))[0].leave()
    delete(c, gone)
    c, topic, group = begin(partitions=4)
    set_for(c, group, "num.standby.replicas", 1)
    first, *others = (Thread(group, part(topic, stores=[group]), UserEndpoint={"Host": "h", "Port": 1}) for _ in range(3))
    since = settle(first)[0].epoch
    settle(first, others[0])
    others[1].join()

    def state():
        for thread in first, *others:
            thread.c = connect()
            thread.beat()
        found = described(first.c, group)
        # Kafka shows the partition counts of internal topics again only after the next record.
        found["Topology"]["Subtopologies"][0]["StateChangelogTopics"][0]["Partitions"] = 0
        return found | {"Members": sorted(found["Members"], key=lambda member: member["MemberId"])}

    before = state()
    groups.restart()
    c = groups.ready(group)
    assert state() == before and before["GroupState"] == "Reconciling"
    for epoch, code in (since, NONE), (since - 1, STALE_EPOCH):
        commit(c, group, {(topic, 0): 1}, 9, epoch, first.id, code)
    assert sorted(len(thread.active) for thread in settle(first, *others)) == [1, 1, 2]
    described(groups.ready(gone), gone, NO_GROUP)
