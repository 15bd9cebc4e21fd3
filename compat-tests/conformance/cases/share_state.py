"""SH: the share coordinator, as the leaders of partitions and the group coordinator call it."""

import uuid

from lib import wire
from lib.broker import eventually, expect
from lib.case import case
from lib.groups import INVALID_REQUEST, NONE, UNKNOWN_TOPIC, java_hash
from lib.shares import ACCEPT, FENCED_STATE, REJECT, RELEASE, Queue, counted, text_of

AVAILABLE, ACKNOWLEDGED, ARCHIVED = 0, 2, 4
FENCED_LEADER = 74
TOPIC = "__share_group_state"


def find(c, key):
    return c.call("FindCoordinator", 6, {"KeyType": 2, "CoordinatorKeys": [key]})["Coordinators"][0]


def states(answer):
    """{offset: (state, delivery count)}"""
    return {offset: (batch["DeliveryState"], batch["DeliveryCount"]) for batch in answer["StateBatches"]
            for offset in range(batch["FirstOffset"], batch["LastOffset"] + 1)}


class State:
    """The state of partition 0 of a new queue."""

    def __init__(self):
        self.queue = Queue()
        self.c, self.key = self.queue.c, f"{self.queue.group}:{text_of(self.queue.id)}:0"
        eventually(lambda: expect(find(self.c, self.key)["ErrorCode"], NONE))
        eventually(self.summary)

    def call(self, api, version=0, code=NONE, topic=None, **fields):
        asked = {"TopicId": topic or self.queue.id, "Partitions": [fields]}
        [result] = self.c.call(api, version, {"GroupId": self.queue.group, "Topics": [asked]})["Results"]
        [part] = result["Partitions"]
        assert (result["TopicId"], part["Partition"]) == (asked["TopicId"], fields.get("Partition", 0)), result
        expect(part["ErrorCode"], code, api)
        return part

    def initialize(self, **fields):
        self.call("InitializeShareGroupState", **{"StateEpoch": 3, "StartOffset": 10} | fields)
        return self

    def write(self, *batches, version=1, **fields):
        """A batch is (first offset, last offset, state, delivery count)."""
        names = "FirstOffset", "LastOffset", "DeliveryState", "DeliveryCount"
        usual = {"StateEpoch": 3, "StartOffset": -1, "StateBatches": [dict(zip(names, batch)) for batch in batches]}
        self.call("WriteShareGroupState", version, **usual | fields)

    def read(self, **fields):
        return self.call("ReadShareGroupState", **fields)

    def summary(self, version=1, **fields):
        return self.call("ReadShareGroupStateSummary", version, **fields)

    def delete(self, **fields):
        self.call("DeleteShareGroupState", **fields)


@case("SH-16", "FindCoordinator type 2 takes group:topic id:partition; other keys → 42")
def _():
    state = State()
    brokers = [(b["NodeId"], b["Host"], b["Port"]) for b in state.c.call("Metadata", 1, {"Topics": []})["Brokers"]]
    for key in state.key, f"with:colons:{state.key}":
        found = find(state.c, key)
        assert found["Key"] == key and (found["NodeId"], found["Host"], found["Port"]) in brokers, found
    topic = text_of(state.queue.id)
    for key in "", "g", f"g:{topic}", f"g:{topic}:x", "g:?:0", f":{topic}:0":
        expect(find(state.c, key)["ErrorCode"], INVALID_REQUEST, key)


@case("SH-16", "__share_group_state has a snapshot, updates and a tombstone, in the partition of the key's hash")
def _():
    state = State()
    [topic] = state.c.call("Metadata", 1, {"Topics": [{"Name": TOPIC}]})["Topics"]
    assert topic["IsInternal"]
    partition = abs(java_hash(state.key)) % len(topic["Partitions"])
    start = state.c.list_offset(TOPIC, -1, partition)["Offset"]
    state.initialize().write((11, 11, ARCHIVED, 2), StartOffset=10)
    state.delete()
    messages = wire.messages("records_share_coordinator")
    key = wire.encode(messages["ShareSnapshotKey"], 0, {"GroupId": state.queue.group, "TopicId": state.queue.id})
    records = [r for batch in state.c.fetch(TOPIC, start, partition)["batches"] for r in batch.records if r.key[2:] == key]
    assert [r.key[:2] for r in records] == [b"\0\0", b"\0\1", b"\0\0"] and records[2].value is None, records
    snapshot = wire.decode(messages["ShareSnapshotValue"], 0, records[0].value[2:])
    update = wire.decode(messages["ShareUpdateValue"], 0, records[1].value[2:])
    assert (snapshot["StateEpoch"], snapshot["StartOffset"]) == (3, 10), snapshot
    assert update["SnapshotEpoch"] == snapshot["SnapshotEpoch"] and states(update) == {11: (ARCHIVED, 2)}, update


@case("SH-17", "share state is read and written only between its initialization and its deletion")
def _():
    state = State()
    for _ in range(2):
        state.read(code=INVALID_REQUEST)
        state.write(code=INVALID_REQUEST)
        assert state.summary()["StartOffset"] == state.summary()["DeliveryCompleteCount"] == -1
        state.delete()
        read = state.initialize().read()
        assert (read["StateEpoch"], read["StartOffset"], read["StateBatches"]) == (3, 10, []), read
        state.write((10, 10, AVAILABLE, 1))
        state.delete()


@case("SH-17", "writes of share state merge by delivery count and then by state, and the start offset cuts them")
def _():
    state = State().initialize()
    state.write((10, 13, AVAILABLE, 2), version=0)
    state.write((11, 11, ACKNOWLEDGED, 2), (13, 14, AVAILABLE, 1))
    state.write((11, 11, AVAILABLE, 2), (12, 12, ARCHIVED, 3))
    rest = {12: (ARCHIVED, 3), 13: (AVAILABLE, 2), 14: (AVAILABLE, 1)}
    assert states(read := state.read()) == {10: (AVAILABLE, 2), 11: (ACKNOWLEDGED, 2)} | rest, read
    assert read["StartOffset"] == 10
    state.write(StartOffset=12, DeliveryCompleteCount=1)
    assert states(state.read()) == rest
    assert state.summary(0)["StartOffset"] == 12 and state.summary()["DeliveryCompleteCount"] == 1


@case("SH-17", "the state APIs answer an unknown topic or partition with 3, a negative partition with 42")
def _():
    state = State()
    for call in state.initialize, state.summary, state.delete:
        call(topic=uuid.uuid4(), code=UNKNOWN_TOPIC)
        call(Partition=1, code=UNKNOWN_TOPIC)
    for call in state.initialize, state.read, state.write, state.summary, state.delete:
        call(Partition=-1, code=INVALID_REQUEST)


@case("SH-17", "an acknowledgement is in the share state when it is answered")
def _():
    state = State()
    state.queue.put(4).worker().gets(counted(range(4))).acknowledge((1, 3, ACCEPT, RELEASE, REJECT))
    wanted = {1: (ACKNOWLEDGED, 1), 2: (AVAILABLE, 1), 3: (ARCHIVED, 1)}
    assert wanted.items() <= states(read := state.read()).items() and read["StartOffset"] == 0, read


@case("SH-17", "the leader of a partition goes on from the share state that another one wrote")
def _():
    state = State()
    worker = state.queue.put(2, 6).worker()
    state.write((3, 3, ACKNOWLEDGED, 1), (4, 4, AVAILABLE, 1), (6, 6, ARCHIVED, 1), StartOffset=2,
                StateEpoch=state.summary()["StateEpoch"])
    worker.gets({2: 1, 4: 2, 5: 1, 7: 1}).gets_nothing()


@case("SH-18", "a read of share state fences older leaders → 74")
def _():
    state = State().initialize()
    state.read(LeaderEpoch=5)
    state.read(LeaderEpoch=4, code=FENCED_LEADER)
    state.write(LeaderEpoch=4, StartOffset=20, code=FENCED_LEADER)
    state.write(LeaderEpoch=5)
    summary = state.summary()
    assert (summary["LeaderEpoch"], summary["StateEpoch"], summary["StartOffset"]) == (5, 3, 10), summary


@case("SH-18", "an initialization replaces the share state, and fences older state epochs → 124")
def _():
    state = State().initialize()
    state.write((10, 12, ACKNOWLEDGED, 1))
    state.initialize(StateEpoch=4, StartOffset=5).initialize(code=FENCED_STATE)
    state.write(StartOffset=13, code=FENCED_STATE)
    read = state.read()
    assert (read["StateEpoch"], read["StartOffset"], read["StateBatches"]) == (4, 5, []), read
