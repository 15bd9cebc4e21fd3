"""A broker whose metadata is late makes no lasting decision by settings that were changed meanwhile."""

from conformance.lib import wire
from conformance.lib.broker import connect
from conformance.lib.groups import coordinator
from conformance.lib.shares import ACCEPT, REJECT, RELEASE, Queue, Worker, counted
from lib.cluster import until
from lib.commands import strom

from .partitions import copied, put
from .test_drives import refuses_clients, three_nodes
from .words import NAMES, create

SETTINGS = [
    "offsets.topic.num.partitions=3", "share.coordinator.state.topic.num.partitions=1", "log.cleaner.backoff.ms=50",
    "log.retention.check.interval.ms=50", "log.initial.task.delay.ms=0",
]
EARLIEST = {"share.auto.offset.reset": "earliest"}


def queue_of(leader, group_coordinator):
    """A share group that would begin at the end, and three records that wait for it."""
    with connect(to=leader.bootstrap) as connection:
        copied(connection, [leader.node], topic := next(NAMES))
        connection.await_leaders(topic)
    queues = (Queue({"share.auto.offset.reset": None}, topic=topic, to=leader.bootstrap) for _ in range(100))
    return next(q for q in queues if coordinator(q.c, q.group)["NodeId"] == group_coordinator.node).put(3)


def member(queue, node):
    return Worker(queue, c=connect(to=node.bootstrap))


def assigned_member(queue):
    def assigned():
        found = coordinator(queue.c, queue.group)
        worker = Worker(queue, c=connect(to=f"{found['Host']}:{found['Port']}"))
        worker.join()
        return worker.assignment and worker

    return until(assigned, "a member with the partition", pause=0.1).reconnect(queue.to)


def gets_its_backlog(queue):
    assigned_member(queue).gets(counted(range(3)))


def catch_up(late):
    """Ends the hanging of a broker's metadata once it has noticed that, and waits until it answers clients again."""
    until(lambda: refuses_clients(late), "the broker notices that it is late")
    late.overcome("hanging")
    until(lambda: not refuses_clients(late), "the broker has caught up")


def offsets_in(node, topic):
    """The offsets of the records in the first segment."""
    with connect(to=node.bootstrap) as connection:
        return [record.offset for batch in connection.fetch(topic)["batches"] if not batch.control for record in batch.records]


def test_a_late_broker_skips_and_deletes_nothing():
    with three_nodes("data/__cluster_metadata", SETTINGS) as (first, _, late), connect(to=late.bootstrap) as to_late:
        coordinated, led = queue_of(first, late), queue_of(late, first)
        warm_up = queue_of(first, first)
        warm_up.configure(EARLIEST)
        gets_its_backlog(warm_up)
        compact = {"cleanup.policy": "compact", "segment.ms": "1", "min.cleanable.dirty.ratio": "0"}
        for name, settings in {"kept": {}, "expiring": {}, "whole": compact, "compacted": compact}.items():
            copied(to_late, [late.node], name, settings)
            to_late.await_leaders(name)
        led.c = connect(to=first.bootstrap)

        late.begin("hanging")
        assert create(coordinated.c, next(NAMES), on=[first.node]) == 0
        assert coordinated.try_to_configure(EARLIEST) == led.try_to_configure(EARLIEST) == 0
        strom(first, "config", "set", "--topic", "kept", "retention.ms=-1")
        strom(first, "config", "set", "--topic", "whole", "cleanup.policy=delete", "--yes")
        member(coordinated, late).join()
        (worker := member(led, first)).join()
        worker.comes_to(bool)
        worker.reconnect(late.bootstrap).ask()
        for name in "kept", "expiring":
            assert to_late.produce(name, wire.batch([b"old"], timestamp=1000))["ErrorCode"] == 0
        for name in ["whole", "compacted"] * 3:
            put(to_late, name, b"key", b"value")
        catch_up(late)

        until(lambda: offsets_in(late, "compacted")[0] > 0, "compaction goes on")
        until(lambda: connect(to=late.bootstrap).list_offset("expiring", -2)["Offset"] == 1, "retention goes on")
        assert (offsets_in(late, "kept"), offsets_in(late, "whole")[0]) == ([0], 0)
        gets_its_backlog(coordinated)
        gets_its_backlog(led)


def test_a_late_broker_gives_no_record_up():
    """One record would have had its last delivery, and another would have been rejected without a dead letter."""
    with three_nodes("data/__cluster_metadata", SETTINGS) as (first, _, late), connect(to=first.bootstrap) as to_first:
        copied(to_first, [first.node], "dlq.late", {"errors.deadletterqueue.group.enable": "true"})
        queue = queue_of(late, first)
        queue.configure(EARLIEST | {"share.delivery.count.limit": 2})
        worker = assigned_member(queue).gets(counted(range(3))).acknowledge((0, 0, RELEASE), (2, 2, ACCEPT)).gets({0: 2})
        queue.c = to_first

        late.begin("hanging")
        assert create(to_first, next(NAMES), on=[first.node]) == 0
        assert queue.try_to_configure({"share.delivery.count.limit": 5, "errors.deadletterqueue.topic.name": "dlq.late"}) == 0
        worker.ask((0, 0, RELEASE), (1, 1, REJECT))
        catch_up(late)
        worker.c.close()

        # If the broker has lost its leadership meanwhile, the rejection has failed, and that record comes again too.
        taken = assigned_member(queue).take()
        assert 0 in taken
        until(lambda: 1 in taken or to_first.list_offset("dlq.late", -1)["Offset"] == 1, "the dead letter is written")
