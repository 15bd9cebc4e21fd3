"""Members and topologies of streams groups (KIP-1071)."""
from .broker import connect, eventually, expect
from .cluster import configure
from .groups import NONE, needs, new_group, new_member_id, ready

STALE, NO_SOURCE, MISPARTITIONED, NO_INTERNAL, SHUTDOWN, DELAYED, NO_TAGS = range(7)
INVALID_TOPOLOGY = 130
OF_GROUP = 8  # the source of a setting
NO_TASKS = {"ActiveTasks": [], "StandbyTasks": [], "WarmupTasks": []}


def set_for(c, group, name, value):
    """Sets `streams.NAME` of a group, and waits until this broker knows."""
    key = f"streams.{name}"
    configure(c, key, value, kind=32, resource=group)

    def known():
        asked = {"Resources": [{"ResourceType": 32, "ResourceName": group, "ConfigurationKeys": [key]}]}
        told = c.call("DescribeConfigs", 1, asked)["Results"][0]["Configs"][0]
        assert (told["Value"], told["ConfigSource"]) == (str(value), OF_GROUP)

    eventually(known)


def begin(partitions=2, delay=0):
    """A connection, a topic and a group."""
    group = new_group()
    c = ready(group)
    needs(c, "StreamsGroupHeartbeat", 0)
    set_for(c, group, "initial.rebalance.delay.ms", delay)
    topic = c.create_topic(partitions)
    # Kafka's coordinator learns of a topic after its leader does, but before the broker shows a later change.
    set_for(c, group, "num.standby.replicas", 0)
    return c, topic, group


def part(*sources, stores=(), writes=(), reads=(), copartitioned=False, **fields):
    """A subtopology. Its changelogs (`stores`) and the repartition topics that it `reads` are names or whole entries."""
    def entries(topics):
        return [{"Name": topic} if isinstance(topic, str) else topic for topic in topics]

    together = {"SourceTopics": list(range(len(sources))), "RepartitionSourceTopics": list(range(len(reads)))}
    return {"SourceTopics": list(sources), "StateChangelogTopics": entries(stores), "RepartitionSinkTopics": list(writes),
            "RepartitionSourceTopics": entries(reads), "CopartitionGroups": [together] * copartitioned} | fields


def tasks(entries):
    """{(subtopology, partition)}"""
    return {(entry["SubtopologyId"], partition) for entry in entries for partition in entry["Partitions"]}


def task_ids(some):
    return [{"SubtopologyId": name, "Partitions": sorted(p for s, p in some if s == name)} for name in {s for s, _ in some}]


def described(c, group, code=NONE, version=0, **fields):
    answer = c.call("StreamsGroupDescribe", version, {"GroupIds": [group], **fields})["Groups"][0]
    expect(answer["ErrorCode"], code, f"StreamsGroupDescribe ({answer['ErrorMessage']})")
    return answer


class Thread:
    """A stream thread, in a process of its own unless `ProcessId` is given. Subtopologies are numbered from 0."""

    def __init__(self, group, *parts, c=None, topology_epoch=0, version=0, **fields):
        self.version, self.instance = version, fields.get("InstanceId")
        self.c, self.group, self.id, self.epoch = c or connect(), group, new_member_id(), 0
        self.active, self.standby, self.status = set(), set(), {}
        topology = {"Epoch": topology_epoch, "Subtopologies": [{"SubtopologyId": str(i)} | p for i, p in enumerate(parts)]}
        self.first = {"MemberEpoch": 0, "RebalanceTimeoutMs": 60000, "Topology": topology, "ProcessId": self.id} | NO_TASKS | fields

    def beat(self, code=NONE, **fields):
        who = {"GroupId": self.group, "MemberId": self.id, "MemberEpoch": self.epoch, "InstanceId": self.instance}
        answer = self.c.call("StreamsGroupHeartbeat", self.version, who | fields)
        expect(answer["ErrorCode"], code, f"heartbeat ({answer['ErrorMessage']})")
        if answer["ErrorCode"] == NONE:
            self.epoch = answer["MemberEpoch"]
            self.status = {status["StatusCode"]: status["StatusDetail"] for status in answer["Status"]}
            if answer["ActiveTasks"] is not None:
                self.active, self.standby = tasks(answer["ActiveTasks"]), tasks(answer["StandbyTasks"])
        return answer

    def join(self, code=NONE, **changed):
        return self.beat(code, **self.first | changed)

    def confirm(self, code=NONE, **fields):
        """Says that it runs what it was given."""
        return self.beat(code, **NO_TASKS | {"ActiveTasks": task_ids(self.active), "StandbyTasks": task_ids(self.standby)} | fields)

    def leave(self, **fields):
        return self.beat(MemberEpoch=-1, **fields)

    def until(self, condition, seconds=30):
        """Confirms until the condition holds."""
        def holds():
            self.confirm()
            assert condition(), f"status {self.status}, tasks {self.active}"

        eventually(holds, seconds, pause=0.05)


def settle(*threads):
    """New threads join; all confirm until the group is stable. No task is ever active twice."""
    for thread in threads:
        if thread.epoch == 0:
            thread.join()

    def is_stable():
        for thread in threads:
            thread.confirm()
            active = [task for each in threads for task in each.active]
            if len(active) != len(set(active)):
                raise RuntimeError(f"a task is active twice: {active}")
        return described(threads[0].c, threads[0].group)["GroupState"] == "Stable"

    threads[0].until(is_stable)
    return threads
